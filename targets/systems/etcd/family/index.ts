/** etcd, through the JSON gateway on its client port. */
import { milliseconds } from '#harness/core/model/define';
import { errorMessage } from '#harness/core/util/errors';
import {
  type Description,
  type Endpoint,
  type Family,
  type Instance,
  LoginRefused,
  type Plan,
} from '#harness/databases/family';
import { askHttp } from '#harness/databases/wire';
import {
  adviceOnTimeout,
  foldersOpenIn,
  gapOfCount,
  remedyIf,
  tooFewVoters,
  using,
  valueInFiles,
  votingAmong,
} from '../../parts/family.ts';
import { adviceOnSync } from '../advice.ts';
import { open, type Status } from '../connection.ts';
import { connect, ownRange } from './session.ts';

interface Facts {
  readonly hasLeader: boolean;
  readonly size: number;
}

export const etcd: Family<Facts> = {
  name: 'etcd',
  title: 'etcd',
  protocols: {
    etcd: {
      usualPorts: [2379],
      // The port for its peers has a version too, but no gateway.
      answers: async (port) =>
        /"cluster_id"|etcdserver: |CommonName of client/.test(
          (await askHttp(port, 'POST', '/v3/maintenance/status', '{}'))?.text ?? '',
        ),
    },
  },
  drivers: [],
  usualUsers: ['', 'root'],
  writeOptions: {},
  dataSetting: 'data-dir',
  describe,
  findGap(members) {
    const leaderless = members.find(({ facts }) => !facts.hasLeader);
    return leaderless ? `${leaderless.node} knows no leader` : gapOfCount(members, members[0]?.facts.size ?? 0);
  },
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*)\/member\/snap\/db$/),
  plan,
};

function describe(endpoint: Endpoint): Promise<Description<Facts>> {
  return using(
    open(endpoint),
    ({ end }) => end(),
    async ({ post }): Promise<Description<Facts>> => {
      await post('kv/range', { ...ownRange, count_only: true, serializable: true });
      const { header, version, leader } = await post<Status>('maintenance/status', {});
      const { members } = await post<{ members: readonly unknown[] }>('cluster/member/list', {});
      return {
        product: `etcd ${version}`,
        kind: 'member',
        // Two servers with the default URLs have the same IDs.
        id: members.length === 1 ? `${header.member_id} ${JSON.stringify(members)}` : header.member_id,
        clusterKeys: members.length === 1 ? [] : [header.cluster_id],
        takesWrites: true,
        facts: { hasLeader: leader !== undefined, size: members.length },
      };
    },
  ).catch(refuse);
}

function refuse(error: unknown): never {
  const refusal = /user name is empty|authentication (failed|is not enabled)|permission denied|CommonName of client/;
  const [reason] = refusal.exec(errorMessage(error)) ?? [];
  throw reason === undefined ? error : new LoginRefused(reason);
}

function plan(members: readonly Instance<Facts>[]): Plan {
  const timeout = optionOf(members[0] as Instance<Facts>, 'election-timeout') ?? '1000';
  return {
    // A member waits up to twice its timeout.
    ...votingAmong(members, milliseconds(2 * Number(timeout))),
    hasCopies: members.length > 1,
    writing: 'one key with each `put`',
    advice: {
      power: members.flatMap((member) => adviceOnSync(optionOf(member, 'unsafe-no-fsync'))).slice(0, 1),
      detection:
        members.length === 2
          ? [tooFewVoters]
          : remedyIf(members.length > 2, adviceOnTimeout('election-timeout', timeout)),
      follower: remedyIf(members.length === 2, tooFewVoters),
    },
  };
}

/** No request tells its options. With a file, it ignores its flags and variables. */
function optionOf(member: Instance<Facts>, name: string): string | undefined {
  const { words, environment } = member.server;
  function given(option: string): string | undefined {
    const position = words.findLastIndex((word) => new RegExp(`^--?${option}(=|$)`).test(word));
    if (position < 0) return environment[`ETCD_${option.toUpperCase().replaceAll('-', '_')}`];
    const next = words[position + 1];
    return words[position]?.split('=')[1] ?? (next === undefined || next.startsWith('-') ? 'true' : next);
  }
  return given('config-file') === undefined ? given(name) : valueInFiles(member, name);
}
