/** Tries the VSchema and the split command that the specification prints. `pitchpole claims --with` reads the results. */
import { createCipheriv } from 'node:crypto';
import { nothing } from '#harness/core/generators/generators';
import { situation } from '#harness/core/measure/situation';
import { milliseconds, promisedClient, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { ClientFactory, Connection } from '#harness/core/model/target';
import type { Json } from '#harness/core/model/types';
import { errorMessage } from '#harness/core/util/errors';
import { notesOf } from '#workloads/contracts/parts/limits';
import type { Claim } from '../../catalogue/flaws.ts';
import { lightLoad } from '../parts/scenarios.ts';
import { type OwnTest, query } from './client.ts';
import { grpcPort, sizes, vtctldclient } from './cluster.ts';

export const printedVSchema = {
  sharded: true,
  vindexes: {
    hash: { type: 'hash' },
    lookup: { type: 'lookup_hash', params: { table: 'user_lookup', from: 'user_id', to: 'keyspace_id' } },
  },
  tables: { users: { column_vindexes: [{ column: 'user_id', name: 'hash' }] } },
};

const users = Array.from({ length: 100 }, (_, index) => index + 1);
const workload = 'vitess/example';
const note = 'example';

export type Observed = {
  readonly version: string;
  /** The user IDs that vtgate returned. */
  readonly read: readonly number[];
  /** Those in the MySQL server of each shard. */
  readonly stored: readonly (readonly number[])[];
  readonly lookups: number;
  /** The output of the split command. */
  readonly split: string;
};

/** `sql` returns the first column, and `shell` the output. */
async function perform({ address, stack }: Connection, action: string, node: string, text: string): Promise<Json> {
  if (action === 'shell') return (await stack?.exec?.(node, ['sh', '-c', text], 30_000)) ?? null;
  const rows = await query({ address, node }, text);
  return Array.isArray(rows) ? rows.map((row) => Object.values<Json>(row)[0] ?? null) : [];
}

const client: ClientFactory = (connection) =>
  promisedClient(({ action, input, node = connection.node }) =>
    perform(connection, action, node, String(input)).then(
      (output) => ({ type: 'ok', output }),
      (error: unknown) => ({ type: 'info', error: errorMessage(error) }),
    ),
  );

async function run(controls: StepControls): Promise<string> {
  /** vtgate learns of a new VSchema a moment later. */
  const ask = (action: string, node: string, input: string) =>
    controls.until(seconds(20), `\`${input.slice(0, 50)}\` did not succeed`, async () => {
      const { completion } = await controls.send({ action, node, input });
      return completion.type === 'ok' ? completion.output : controls.sleep(milliseconds(200)).then(() => undefined);
    });
  const shell = async (command: string) => String(await ask('shell', 'vtctld', command));
  const sql = async (text: string, node = 'vtgate1') => (await ask('sql', node, text)) as readonly number[];
  const atShards = (table: string) =>
    Promise.all(['t1', 't2'].map((node) => sql(`select user_id from vt_t.${table}`, node)));

  await shell(`${vtctldclient} ApplyVSchema --vschema '${JSON.stringify(printedVSchema)}' t`);
  await sql('create table if not exists t.users (user_id bigint primary key)');
  await sql('create table if not exists t.user_lookup (user_id bigint primary key, keyspace_id bigint unsigned)');
  await sql(`insert ignore into t.users (user_id) values (${users.join('), (')})`);
  // With two dashes, the command gets as far as the server. `GetShard` shows that it does.
  const legacy = `vtctlclient --server localhost:${grpcPort}`;
  await shell(`${legacy} GetShard t/-80`);
  const observed: Observed = {
    version: /\d+\.\d+\.\d+/.exec(await shell('vtctldclient --version'))?.[0] ?? 'of unknown version',
    read: await sql('select user_id from t.users order by user_id'),
    stored: await atShards('users'),
    lookups: (await atShards('user_lookup')).flat().length,
    split: await shell(`${legacy} SplitShard -- --dest_tablet_type=REPLICA t/-80 t/-40,t/40-80 2>&1 || true`),
  };
  controls.note(note, observed);
  const results = Object.values(questions).flatMap(({ answer }) => answer(observed)?.measured ?? []);
  return `Vitess ${observed.version}: ${results.join('; ')}`;
}

/** The vindex `hash` is DES with a key of zeros. */
function shardOf(user: number): number {
  const block = Buffer.alloc(8);
  block.writeUInt32BE(user, 4);
  return createCipheriv('des-ede3', Buffer.alloc(24), null).update(block).readUInt8() >> 7;
}

interface Question {
  readonly quote: string;
  answer(observed: Observed): ReturnType<Claim['measure']>;
}

export const questions: Readonly<Record<string, Question>> = {
  'vitess-vschema': {
    quote: 'The printed VSchema is a working configuration.',
    answer: ({ read }) => ({
      measured: `the VSchema was accepted, and ${read.length} of ${users.length} users were read back`,
      holds: read.join() === users.join(),
    }),
  },
  'vitess-users-by-hash': {
    quote: 'The users table is sharded by the hash of user_id.',
    answer({ stored }) {
      const misplaced = stored.flatMap((ids, shard) => ids.filter((id) => shardOf(id) !== shard)).length;
      return {
        measured: `the shards held ${stored.map(({ length }) => length).join(' and ')} users, ${misplaced} of them with a hash of the other shard`,
        holds: misplaced === 0 && stored.flat().length === users.length,
      };
    },
  },
  'vitess-lookup-vindex': {
    quote: 'A lookup vindex maps user_id to keyspace_id through the table user_lookup.',
    answer: ({ lookups }) => ({ measured: `\`user_lookup\` got ${lookups} rows`, holds: lookups === users.length }),
  },
  'split-command': {
    quote: 'The printed command splits a shard.',
    answer: ({ split }) =>
      /unknown command/i.test(split) ? { measured: '`SplitShard` is an unknown command', holds: false } : undefined,
  },
};

export const claims = Object.entries(questions).map(
  ([name, { quote, answer }]): Claim => ({
    id: `partitioning/${name}`,
    quote,
    measure({ fixed }) {
      const [observed] = fixed === undefined ? [] : notesOf<Observed>(fixed, note);
      const result = observed && answer(observed);
      return result && { ...result, measured: `Vitess ${observed.version}: ${result.measured}` };
    },
  }),
);

const about = 'Applies the VSchema, inserts users, looks for them on each shard, and sends the split command.';

export const example: OwnTest = {
  control: {
    name: 'as-printed',
    about,
    scenario: {
      ...lightLoad,
      nodes: sizes.primariesOnly,
      settings: { durability: 'none', transactionMode: 'MULTI' },
      workload,
      leastSuccess: 0,
      recoverWithin: seconds(60),
      steps: { nemeses: [], run },
      checkers: [situation],
    },
  },
  workloads: [{ name: workload, about, generator: () => nothing, checkers: () => [] }],
  clients: { [workload]: client },
};
