/** The operations and hooks of a replica set. Each goes to one member, and writes wait for a majority. */
import { type Document, type MongoClient, Timestamp } from 'mongodb';
import type { ConsensusOptions, ContractCall, WatchCall } from 'pitchpole';
import { connect } from '../../kit/mongodb.ts';

type Call<Input = null> = ContractCall<Input, MongoClient>;
type Row = { _id: string; input: number };
type Member = { _id: number; host: string; votes: number; priority: number };

const majority = { writeConcern: { w: 'majority', j: true } } as const;
/** A version is the cluster time as one number: its seconds, and then six digits of its counter. */
const perSecond = 1e6;

const open = (address: string): Promise<MongoClient> =>
  connect(address, { directConnection: true, retryWrites: false }).connect();
const values = (client: MongoClient) => client.db('test').collection<Row>('values');

export const versionOf = ({ t, i }: Timestamp): number => t * perSecond + i;

export async function command(address: string, request: Document, database = 'admin'): Promise<Document> {
  const session = await open(address);
  return session
    .db(database)
    .command(request)
    .finally(() => session.close());
}

async function read({ session, key }: Call<unknown>): Promise<number | null> {
  const options = { readConcern: { level: 'linearizable' }, maxTimeMS: 2000 } as const;
  return (await values(session).findOne({ _id: key }, options))?.input ?? null;
}

// A write that matches nothing also succeeds at a primary that has been replaced, so a linearizable read confirms it.
async function remove(call: Call): Promise<void> {
  const { deletedCount } = await values(call.session).deleteOne({ _id: call.key }, majority);
  if (deletedCount === 0 && (await read(call)) !== null) await remove(call);
}

async function cas(call: Call<readonly [number, number]>): Promise<boolean> {
  const [expected, input] = call.input;
  const filter = { _id: call.key, input: expected };
  const { matchedCount } = await values(call.session).replaceOne(filter, { input }, majority);
  return matchedCount === 1 || ((await read(call)) === expected && cas(call));
}

export const client = {
  open: ({ node, address }: ContractCall) => open(address(node)),
  close: ({ session }: Call) => session.close(),
  write: ({ session, key, input }: Call<number>) =>
    values(session).replaceOne({ _id: key }, { input }, { upsert: true, ...majority }),
  read: (call: Call) => read(call),
  cas,
  delete: remove,
  async watch({ input, node, address, signal, emit }: WatchCall): Promise<void> {
    const session = await open(address(node));
    const from = input === null ? undefined : new Timestamp({ t: Math.floor(input / perSecond), i: input % perSecond });
    const changes = values(session).watch([], from && { startAtOperationTime: from });
    signal.addEventListener('abort', () => void changes.close().catch(() => {}));
    try {
      signal.throwIfAborted();
      for await (const change of changes) {
        if (!('documentKey' in change) || change.clusterTime === undefined) continue;
        const value = 'fullDocument' in change ? (change.fullDocument?.input ?? null) : null;
        emit([{ key: change.documentKey._id, value, version: versionOf(change.clusterTime) }]);
      }
    } finally {
      await session.close();
    }
  },
};

const send = ({ node, address }: ContractCall<unknown>, request: Document, database?: string) =>
  command(address(node), request, database);

/** Gives the node `input` this many votes, or removes it. Each call stores a new version, so it waits for a majority even if nothing changes. */
async function reconfigure(call: ContractCall<string>, votes?: number): Promise<void> {
  const { config } = await send(call, { replSetGetConfig: 1 });
  const members: Member[] = config.members.filter(({ host }: Member) => !host.startsWith(`${call.input}:`));
  const _id = Number(call.input.slice(1)) - 1;
  if (votes !== undefined) members.push({ _id, host: `${call.input}:27017`, votes, priority: votes });
  await send(call, { replSetReconfig: { ...config, members, version: config.version + 1 }, maxTimeMS: 4000 });
}

const stepDown = (call: ContractCall<unknown>) => send(call, { replSetStepDown: 3, secondaryCatchUpPeriodSecs: 2 });

export const hooks = {
  transfer: stepDown,
  async leave(call) {
    // A primary cannot remove itself. The call then fails, and the search asks the next primary.
    if (call.input === call.node) await stepDown(call);
    await reconfigure(call);
  },
  addLearner: (call) => reconfigure(call, 0),
  join: (call) => reconfigure(call, 1),
  maintain: {
    checkpoint: (call) => send(call, { fsync: 1 }),
    compact: (call) => send(call, { compact: 'values', force: true }, 'test'),
    async reindex(call) {
      await send(call, { createIndexes: 'values', indexes: [{ key: { input: 1 }, name: 'input' }] }, 'test');
      await send(call, { dropIndexes: 'values', index: 'input' }, 'test');
    },
  },
} satisfies ConsensusOptions['hooks'];
