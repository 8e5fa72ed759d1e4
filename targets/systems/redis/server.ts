/**
 * Real Redis servers that keep an append-only file: one, three with a Sentinel each, or a cluster of six and more. How they are started,
 * what they say of themselves, and when they work together.
 *
 * `appendonly yes` alone promises little. When the file is synced is said by `appendfsync`, whose default
 * (`everysec`) may lose the last second, and `no` leaves it to the operating system.
 */

import type { System } from '../../../harness/core/model/target.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { HarnessError } from '../../../harness/core/util/errors.ts';
import { briefly } from '../parts/session-client.ts';
import { type Connection, connect } from './connection.ts';
import { clusterScript, sentinelScript } from './start.ts';

const port = 6379;

const through = briefly(connect);

/** How so many servers work together. */
export type Kind = 'server' | 'sentinel' | 'cluster';

export function kindOf(count: number): Kind {
  if (count === 1) return 'server';
  if (count === 3 || count === 5) return 'sentinel';
  if (count >= 6 && count % 2 === 0) return 'cluster';
  throw new HarnessError({
    code: 'bad-usage',
    message: `The target redis was asked for ${count} nodes.`,
    hint: 'Give `--nodes` 1 for one server, 3 or 5 for servers with Sentinels, or 6, 8 … for a cluster.',
  });
}

/** How many replicas each primary has. */
export const replicasAmong = (count: number): number => (kindOf(count) === 'cluster' ? 1 : count - 1);

export const system: System = {
  image: { name: 'redis', packages: ['redis-server'] },
  // For `--image valkey`: it answers to the names of Redis, as in Valkey's own image.
  images: [
    {
      name: 'valkey',
      packages: ['valkey-server'],
      backports: true,
      prepare: 'for part in server cli; do ln -s valkey-$part /usr/bin/redis-$part; done',
    },
  ],
  container(node, nodes, variant) {
    const kind = kindOf(nodes.length);
    const options = [...usualOptions(variant), ...(kind === 'cluster' ? clusterOptions(node) : [])];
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
    through(address, async ({ send }) => {
      const facts = `${await send('INFO', 'persistence')}\n${await send('INFO', 'replication')}`;
      return Object.fromEntries(shown.map((name) => [name, factOf(facts, name)]));
    }),
  ready: (address) => through(address, async ({ send }) => (await send('PING')) === 'PONG'),
  async assemble(addresses) {
    const nodes = Object.entries(addresses);
    const kind = kindOf(nodes.length);
    const seen = await Promise.all(nodes.map(([node, address]) => through(address, (session) => look(node, session))));
    const primaries = seen.filter(({ role }) => role === 'master').map(({ node }) => node);
    const replicas = seen.reduce((sum, { online }) => sum + online, 0);
    const told = `${primaries.join(', ')} ${primaries.length === 1 ? 'has' : 'have'} ${replicas} replicas in sync`;
    const leading = kind === 'cluster' ? nodes.length / 2 : 1;
    if (primaries.length !== leading || replicas < nodes.length - leading) return undefined;
    if (kind === 'server') return 'one server answers';
    if (kind === 'cluster')
      return seen.every(({ isClustered }) => isClustered) ? `${told}, and serve all slots` : undefined;
    // Each Sentinel listens to every server that it knows of.
    const watched = seen.every(({ sentinels }) => sentinels === nodes.length);
    return watched ? `${told}, and ${nodes.length} Sentinels watch each server` : undefined;
  },
};

/** A replica that is promoted remembers where it was by then: whoever was promoted last was so furthest on. */
export function leads(state: Json): { term: number } | undefined {
  const { role, second_repl_offset: since } = state as { readonly role: string; readonly second_repl_offset: number };
  return role === 'master' ? { term: since + 1 } : undefined;
}

async function look(node: NodeId, { send }: Connection) {
  const facts = String(await send('INFO', 'replication'));
  const listeners = (await send('PUBSUB', 'NUMSUB', '__sentinel__:hello')) as readonly (string | number)[];
  // A server that is in no cluster refuses to speak of one.
  const cluster = await send('CLUSTER', 'INFO').then(String, () => '');
  return {
    node,
    role: factOf(facts, 'role'),
    online: facts.match(/state=online/g)?.length ?? 0,
    sentinels: Number(listeners[1]),
    isClustered: /cluster_state:ok/.test(cluster),
  };
}

const usualOptions = (variant: VariantSettings): readonly (readonly [name: string, value: string])[] => [
  ['port', String(port)],
  // The container's network is the run's own, and its port is published on loopback alone.
  ['bind', '0.0.0.0'],
  ['protected-mode', 'no'],
  ['dir', '/data'],
  ['appendonly', 'yes'],
  ['appendfsync', String(variant.appendfsync)],
  // Snapshots would sync what the file does not.
  ['save', ''],
  ['auto-aof-rewrite-percentage', '0'],
  ['repl-diskless-sync-delay', '0'],
];

const clusterOptions = (node: NodeId): readonly (readonly [name: string, value: string])[] => [
  ['cluster-enabled', 'yes'],
  ['cluster-node-timeout', '2000'],
  // So that clients are sent on to a name that they know.
  ['cluster-announce-hostname', node],
  ['cluster-preferred-endpoint-type', 'hostname'],
];

const shown = [
  ...['role', 'master_link_status', 'master_repl_offset', 'second_repl_offset', 'connected_slaves'],
  ...['loading', 'aof_enabled', 'aof_last_write_status', 'aof_current_size', 'aof_pending_bio_fsync'],
];

/** Of the lines `name:value`. */
function factOf(facts: string, name: string): Json {
  const value = new RegExp(`^${name}:(.*)$`, 'm').exec(facts)?.[1]?.trim();
  return value === undefined ? null : value !== '' && Number.isFinite(Number(value)) ? Number(value) : value;
}
