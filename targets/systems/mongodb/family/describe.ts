/** What a server says about itself and its replica set. */
import type { Document, MongoClient } from 'mongodb';
import { errorMessage, Refusal } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Described,
  type Description,
  type Endpoint,
  LoginRefused,
} from '#harness/databases/family';
import { gapOfCount, gapOfLeaders, using } from '../../parts/family.ts';
import { close, open } from '../connection.ts';
import { numbersOf } from './session.ts';

export interface Facts {
  /** The members that its set shows to clients, with the arbiters. 0 if it is in none. */
  readonly size: number;
  /** The rest is missing if the login may not ask. */
  readonly defaultConcern?: string | undefined;
  readonly electionTimeoutMs?: number | undefined;
  readonly majorityIsJournaled?: boolean | undefined;
}

const unauthorized = 13;

export const describe = (endpoint: Endpoint): Promise<Description<Facts>> =>
  using(open(endpoint), close, (client) => describeServer(client, endpoint));

async function describeServer(client: MongoClient, endpoint: Endpoint): Promise<Description<Facts>> {
  const ask = (command: Document): Promise<Document> => client.db('admin').command(command);
  const ifAllowed = (command: Document): Promise<Document> => ask(command).catch(() => ({}));
  const hello = await ask({ isMaster: 1 });
  const { setName, hosts = [], passives = [], arbiters = [], arbiterOnly = false } = hello;
  if (hello.msg === 'isdbgrid')
    throw new Refusal(
      'is the router of a sharded MongoDB, which pitchpole cannot test.',
      'Test one replica set, in a file of its own.',
    );
  if (!hello.ismaster && !hello.secondary && !arbiterOnly)
    throw new Error(hello.info ?? 'it is neither primary nor secondary');
  // An arbiter has neither users nor data.
  if (!arbiterOnly) await numbersOf(client, endpoint).findOne().catch(refuse(endpoint));
  const { config } = await ifAllowed({ replSetGetConfig: 1 });
  const { defaultWriteConcern } = await ifAllowed({ getDefaultRWConcern: 1 });
  return {
    product: `MongoDB ${(await ifAllowed({ buildInfo: 1 })).version ?? ''}`.trim(),
    kind: arbiterOnly ? 'coordinator' : 'member',
    id: String(hello.topologyVersion?.processId ?? hello.me ?? `port ${endpoint.port}`),
    clusterKeys: hosts.map((host: string) => `${setName} ${host}`),
    takesWrites: hello.ismaster === true,
    facts: {
      size: hosts.length + passives.length + arbiters.length,
      defaultConcern: defaultWriteConcern && String(defaultWriteConcern.w),
      electionTimeoutMs: config?.settings?.electionTimeoutMillis,
      majorityIsJournaled: config?.writeConcernMajorityJournalDefault,
    },
  };
}

const refuse =
  ({ login }: Endpoint) =>
  (error: unknown): never => {
    if (Object(error).code !== unauthorized) throw error;
    throw new (login.user === '' ? LoginRefused : DatabaseRefused)(errorMessage(error));
  };

export function findGap(cluster: readonly Described<Facts>[]): string | undefined {
  const size = cluster[0]?.facts.size ?? 0;
  const primaries = cluster.filter(({ takesWrites }) => takesWrites);
  // A hidden member answers too.
  return gapOfLeaders(primaries, 'primary') ?? (cluster.length < size ? gapOfCount(cluster, size) : undefined);
}
