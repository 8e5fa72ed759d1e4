/** ZooKeeper. Each number is a znode below one parent. */
import { randomUUID } from 'node:crypto';
import { milliseconds } from '#harness/core/model/define';
import {
  type Description,
  type Endpoint,
  type Family,
  type Instance,
  ownName,
  type Plan,
  type Port,
  type Session,
} from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import {
  foldersOpenIn,
  gapOfLeaders,
  priceOfHaste,
  priceOfSync,
  remedyIf,
  tooFewVoters,
  using,
  valueInFiles,
  votingAmong,
} from '../../parts/family.ts';
import { openSession } from '../connection.ts';

interface Facts {
  /** `leader`, `follower`, `observer` or `standalone`. */
  readonly mode: string;
}

const sessionTimeoutMs = 30_000;

export const zookeeper: Family<Facts> = {
  name: 'zookeeper',
  title: 'ZooKeeper',
  protocols: {
    zookeeper: {
      usualPorts: [2181],
      answers: async (port) => /^(Zookeeper version|This ZooKeeper instance)/.test(await statusOf(port)),
    },
  },
  drivers: [],
  usualUsers: [''],
  writeOptions: {},
  dataSetting: 'dataLogDir',
  describe,
  findGap: (members) =>
    gapOfLeaders(
      members.filter(({ facts }) => isLeading(facts.mode)),
      'leader',
    ),
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*)\/version-2\/log\./),
  plan,
};

/** Of its four-letter words, only this one is always allowed. */
const statusOf = async (port: Port): Promise<string> => String(await greet(port, 'srvr'));

const isLeading = (mode: string): boolean => mode === 'leader' || mode === 'standalone';

function modeIn(status: string): string {
  const [, mode] = /^Mode: (\w+)/m.exec(status) ?? [];
  if (mode === undefined) throw new Error(status.trim() || 'it did not answer');
  return mode;
}

async function describe(endpoint: Endpoint): Promise<Description<Facts>> {
  const status = await statusOf(endpoint);
  const mode = modeIn(status);
  return using(
    openSession(endpoint, sessionTimeoutMs),
    (session) => session.close().catch(() => {}),
    async (session) => {
      // An ensemble has no name, so the first client gives it one.
      await session.create(ownName, randomUUID());
      await session.sync();
      const name = String((await session.get(ownName))?.value);
      return {
        product: `ZooKeeper ${/version: ([\d.]+)/.exec(status)?.[1]}`,
        kind: 'member',
        id: `${name} ${session.server}`,
        clusterKeys: [name],
        takesWrites: true,
        facts: { mode },
      };
    },
  );
}

async function connect(endpoint: Endpoint): Promise<Session> {
  // Opened on demand, because a session that is only asked for its role would expire.
  let opening: ReturnType<typeof openSession> | undefined;
  function session(): ReturnType<typeof openSession> {
    opening ??= openSession(endpoint, sessionTimeoutMs);
    return opening;
  }
  const readCopy = async (): Promise<number[]> => (await (await session()).children(ownName)).map(Number);
  return {
    prepare: async () => (await session()).create(ownName, randomUUID()),
    async add(value) {
      const wasCreated = await (await session()).create(`${ownName}/${value}`, null);
      if (!wasCreated) throw new Error(`/${ownName} does not exist`);
    },
    async read() {
      await (await session()).sync();
      return readCopy();
    },
    readCopy,
    leads: async () => isLeading(modeIn(await statusOf(endpoint))),
    close: () => void opening?.then(({ end }) => end()).catch(() => {}),
  };
}

function plan(members: readonly Instance<Facts>[]): Plan {
  const first = members[0] as Instance<Facts>;
  const [tick = '2000', limit = '5'] = ['tickTime', 'syncLimit'].map((name) => valueInFiles(first, name));
  const skipsSyncs = members.some(
    (member) => member.server.words.includes('-Dzookeeper.forceSync=no') || valueInFiles(member, 'forceSync') === 'no',
  );
  const voters = members.filter(({ facts }) => facts.mode !== 'observer');
  return {
    ...votingAmong(voters, milliseconds(Number(tick) * Number(limit) || 10_000)),
    hasCopies: members.length > 1,
    writing: 'one znode with each `create`',
    advice: {
      power: remedyIf(skipsSyncs, {
        setting: { name: 'forceSync', value: 'no' },
        remedy: 'Remove it.',
        price: priceOfSync,
      }),
      detection:
        voters.length === 2
          ? [tooFewVoters]
          : remedyIf(voters.length > 2, {
              setting: { name: 'syncLimit', value: limit, spellings: ['sync_limit'] },
              remedy: `Followers wait for a silent leader for this many ticks of ${tick} ms. A lower value starts the election sooner.`,
              price: priceOfHaste,
            }),
      follower: remedyIf(voters.length === 2, tooFewVoters),
    },
  };
}
