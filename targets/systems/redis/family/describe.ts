/** What a server or a Sentinel says about itself. */
import { chunk } from 'es-toolkit';
import type { Redis } from 'ioredis';
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Described,
  type Description,
  type Endpoint,
  LoginRefused,
  ownName,
} from '#harness/databases/family';
import { gapOfCount, gapOfLeaders, membersAmong, using } from '../../parts/family.ts';
import { open } from '../connection.ts';
import { listOf } from './session.ts';

type Fields = Readonly<Record<string, string>>;

export interface Facts {
  /** The fields of `INFO`, and of `CLUSTER INFO`. */
  readonly info: Fields;
  /** Those of a server, if it allows `CONFIG`. For a Sentinel, what it knows of its primary. */
  readonly settings: Fields;
  /** For a Sentinel: the hosts at which it cannot reach another. */
  readonly unreachable?: readonly string[];
}

const askedSettings = ['appendfsync', 'min-replicas-to-write', 'min-replicas-max-lag', 'cluster-node-timeout'];

const fieldsIn = (text: string): Fields =>
  Object.fromEntries(text.split('\r\n').map((line) => line.split(/:(.*)/s, 2)));

export const describe = (endpoint: Endpoint): Promise<Description<Facts>> =>
  using(
    open(endpoint),
    (client) => client.disconnect(),
    (client) => describeAny(client, endpoint),
  ).catch(refuse);

function refuse(error: unknown): never {
  const message = errorMessage(error);
  if (message.startsWith('NOPERM')) throw new DatabaseRefused(message);
  throw /^(NOAUTH|WRONGPASS|DENIED)|^ERR .*(AUTH|password)/.test(message) ? new LoginRefused(message) : error;
}

async function describeAny(client: Redis, { port }: Endpoint): Promise<Description<Facts>> {
  const info = fieldsIn(await client.info());
  const product = info.valkey_version === undefined ? `Redis ${info.redis_version}` : `Valkey ${info.valkey_version}`;
  const isSentinel = (info.redis_mode ?? info.server_mode) === 'sentinel';
  const own = await (isSentinel ? describeSentinel(client, info) : describeServer(client, info));
  return { product, id: info.run_id ?? info.master_replid ?? `port ${port}`, ...own };
}

type Own = Omit<Description<Facts>, 'product' | 'id'>;

async function describeSentinel(client: Redis, info: Fields): Promise<Own> {
  const [settings = {}] = await listOf(client, 'masters');
  const others = settings.name === undefined ? [] : await listOf(client, 'sentinels', settings.name);
  const unreachable = others.filter(({ flags }) => flags?.includes('disconnected')).flatMap(({ ip }) => ip ?? []);
  return {
    kind: 'router',
    clusterKeys: settings.runid ? [settings.runid] : [],
    takesWrites: false,
    facts: { info, settings, unreachable },
  };
}

async function describeServer(client: Redis, given: Fields): Promise<Own> {
  if (given.loading === '1') throw new Error('it is loading its data');
  // A login that may only look would fail much later.
  await client.scard(ownName).catch((error: Error) => (error.message.startsWith('NOPERM') ? Promise.reject(error) : 0));
  const answers = await Promise.all(askedSettings.map((name) => client.config('GET', name).catch(() => [])));
  const settings = Object.fromEntries(chunk(answers.flat() as string[], 2));
  const isCluster = given.cluster_enabled === '1';
  const info = isCluster ? { ...given, ...fieldsIn(await client.cluster('INFO')) } : given;
  const clusterKeys = isCluster
    ? (String(await client.cluster('NODES')).match(/^\w+/gm) ?? [])
    : [info.master_replid ?? []].flat();
  return { kind: 'member', clusterKeys, takesWrites: info.role === 'master', facts: { info, settings } };
}

export function findGap(cluster: readonly Described<Facts>[]): string | undefined {
  const members = membersAmong(cluster);
  const unlinked = members.find(({ takesWrites, facts }) => !takesWrites && facts.info.master_link_status !== 'up');
  if (unlinked !== undefined) return `${unlinked.node} has no link to its primary`;
  const attaching = members.find(({ facts }) =>
    Object.values(facts.info).some((text) => /,state=(?!online)/.test(text)),
  );
  if (attaching !== undefined) return `a replica of ${attaching.node} is not online yet`;
  if (members[0]?.facts.info.cluster_enabled === '1') return gapOfShards(members);
  const sentinels = cluster.filter(({ kind }) => kind === 'router');
  const unaware = sentinels.find(
    ({ facts: { settings } }) =>
      settings.flags !== 'master' ||
      Number(settings['num-slaves']) < members.length - 1 ||
      Number(settings['num-other-sentinels']) < sentinels.length - 1,
  );
  if (unaware !== undefined)
    return `the Sentinel ${unaware.node} has not found its primary, all replicas and the other Sentinels`;
  return gapOfLeaders(
    members.filter(({ takesWrites }) => takesWrites),
    'primary',
  );
}

function gapOfShards(members: readonly Described<Facts>[]): string | undefined {
  const failing = members.find(({ facts }) => facts.info.cluster_state !== 'ok');
  if (failing !== undefined) return `the cluster of ${failing.node} does not cover all slots`;
  return members.map(({ facts }) => gapOfCount(members, Number(facts.info.cluster_known_nodes))).find(Boolean);
}
