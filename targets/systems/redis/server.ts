/**
 * Starts and inspects Redis servers with an append-only file: a single server, three or five with a Sentinel each, or a
 * cluster of six or more.
 *
 * Durability depends on `appendfsync`. The default (`everysec`) can lose the last second of writes, and `no` leaves
 * syncing to the operating system.
 */

import { sumBy } from 'es-toolkit';
import type { System } from '#harness/core/model/target';
import type { Json, NodeId, VariantSettings } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import { fromConda } from '../parts/conda.ts';
import { withSession } from '../parts/session-client.ts';
import { type Connection, connect } from './connection.ts';
import { clusterScript, sentinelScript } from './start.ts';

const port = 6379;

const withConnection = withSession(connect);

/** The topology, which follows from the number of nodes. */
export type Kind = 'server' | 'sentinel' | 'cluster';

export function kindOf(count: number): Kind {
  if (count === 1) return 'server';
  if (count === 3 || count === 5) return 'sentinel';
  if (count >= 6 && count % 2 === 0) return 'cluster';
  throw new HarnessError({
    code: 'bad-usage',
    message: `The redis target cannot run with ${count} nodes.`,
    hint: 'Set `--nodes` to 1 for a single server, 3 or 5 for Sentinel, or an even number from 6 for a cluster.',
  });
}

/** The number of replicas per primary. */
export const replicasAmong = (count: number): number => (kindOf(count) === 'cluster' ? 1 : count - 1);

export const system: System = {
  image: {
    name: 'redis',
    packages: ['redis-server'],
    atVersion: fromConda('redis-server', 'ln -s /opt/redis/conda/bin/redis-* /usr/local/bin'),
    official: { repositories: ['redis'] },
  },
  // For `--image valkey`. The Redis command names are linked to Valkey's, as in the official Valkey image.
  images: [
    {
      name: 'valkey',
      packages: ['valkey-server'],
      backports: true,
      prepare: 'for part in server cli; do ln -s valkey-$part /usr/bin/redis-$part; done',
      atVersion: fromConda(
        'valkey-server',
        'for part in server cli; do ln -s /opt/valkey/conda/bin/valkey-$part /usr/bin/redis-$part; done',
      ),
      official: { repositories: ['valkey/valkey'] },
    },
  ],
  container(node, nodes, variant) {
    const kind = kindOf(nodes.length);
    const options = [...commonOptions(variant), ...(kind === 'cluster' ? clusterOptions(node) : [])];
    const shared = { image: 'redis', ports: [port], dataFolder: '/data' };
    if (kind === 'server') {
      return { ...shared, command: ['redis-server', ...options.flatMap(([name, value]) => [`--${name}`, value])] };
    }
    const lines = options.map(([name, value]) => `${name} ${value === '' ? '""' : value}`);
    return {
      ...shared,
      command: ['sh', '-c', kind === 'cluster' ? clusterScript : sentinelScript],
      environment: { NODE: node, NODES: nodes.join(' '), CONFIG: lines.join('\n') },
    };
  },
  inspect: (address) =>
    withConnection(address, async ({ send }) => {
      const info = `${await send('INFO', 'persistence')}\n${await send('INFO', 'replication')}`;
      return Object.fromEntries(inspectedFields.map((name) => [name, infoField(info, name)]));
    }),
  ready: (address) => withConnection(address, async ({ send }) => (await send('PING')) === 'PONG'),
  async assemble(addresses) {
    const nodes = Object.entries(addresses);
    const kind = kindOf(nodes.length);
    const states = await Promise.all(
      nodes.map(([node, address]) => withConnection(address, (session) => replicationStateOf(node, session))),
    );
    const primaries = states.filter(({ role }) => role === 'master').map(({ node }) => node);
    const replicas = sumBy(states, ({ online }) => online);
    const summary = `${primaries.join(', ')} ${primaries.length === 1 ? 'has' : 'have'} ${replicas} replicas in sync`;
    const expectedPrimaries = kind === 'cluster' ? nodes.length / 2 : 1;
    if (primaries.length !== expectedPrimaries || replicas < nodes.length - expectedPrimaries) return undefined;
    if (kind === 'server') return 'the single server is ready';
    if (kind === 'cluster')
      return states.every(({ isClustered }) => isClustered) ? `${summary}, and serve all slots` : undefined;
    // Each Sentinel subscribes to every server that it has discovered.
    const watched = states.every(({ sentinels }) => sentinels === nodes.length);
    return watched ? `${summary}, and ${nodes.length} Sentinels watch each server` : undefined;
  },
};

/** Uses the replication offset at promotion as the term, because the most recently promoted primary has the highest. */
export function leads(state: Json): { term: number } | undefined {
  const { role, second_repl_offset: since } = state as { readonly role: string; readonly second_repl_offset: number };
  return role === 'master' ? { term: since + 1 } : undefined;
}

async function replicationStateOf(node: NodeId, { send }: Connection) {
  const info = String(await send('INFO', 'replication'));
  const listeners = (await send('PUBSUB', 'NUMSUB', '__sentinel__:hello')) as readonly (string | number)[];
  // CLUSTER INFO fails if cluster mode is disabled.
  const cluster = await send('CLUSTER', 'INFO').then(String, () => '');
  return {
    node,
    role: infoField(info, 'role'),
    online: info.match(/state=online/g)?.length ?? 0,
    sentinels: Number(listeners[1]),
    isClustered: /cluster_state:ok/.test(cluster),
  };
}

const commonOptions = (variant: VariantSettings): readonly (readonly [name: string, value: string])[] => [
  ['port', String(port)],
  // Safe, because the container network is private and the port is published only on loopback.
  ['bind', '0.0.0.0'],
  ['protected-mode', 'no'],
  ['dir', '/data'],
  ['appendonly', 'yes'],
  ['appendfsync', String(variant.appendfsync)],
  // A snapshot would persist data that the append-only file has not synced.
  ['save', ''],
  ['auto-aof-rewrite-percentage', '0'],
  ['repl-diskless-sync-delay', '0'],
];

const clusterOptions = (node: NodeId): readonly (readonly [name: string, value: string])[] => [
  ['cluster-enabled', 'yes'],
  ['cluster-node-timeout', '2000'],
  // Make redirects use the node names that clients know.
  ['cluster-announce-hostname', node],
  ['cluster-preferred-endpoint-type', 'hostname'],
];

const inspectedFields = [
  ...['role', 'master_link_status', 'master_repl_offset', 'second_repl_offset', 'connected_slaves'],
  ...['loading', 'aof_enabled', 'aof_last_write_status', 'aof_current_size', 'aof_pending_bio_fsync'],
];

/** Extracts a field from the `name:value` lines of INFO. */
function infoField(info: string, name: string): Json {
  const value = new RegExp(`^${name}:(.*)$`, 'm').exec(info)?.[1]?.trim();
  return value === undefined ? null : value !== '' && Number.isFinite(Number(value)) ? Number(value) : value;
}
