/**
 * A primary and its standbys with streaming replication: how they are started, what they say of themselves, and when they work together.
 * Nobody promotes a standby by himself: that is an operator's command (`failover.ts`).
 */
import type { System } from '../../../harness/core/model/target.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { ask, watch } from './connection.ts';
import { prepareScript, startScript } from './start.ts';

export const port = 5432;

/** The same whoever starts and promotes them. */
export const servers: Pick<System, 'inspect' | 'ready'> = {
  async inspect(address) {
    const [seen = {}] = await watch(address, stateQuery);
    return { primary: seen.primary as Json, timeline: seen.timeline as Json, position: Number(seen.position) };
  },
  ready: async (address) => (await ask(address, 'select 1')).length === 1,
};

export const system: System = {
  ...servers,
  image: { name: 'postgres', packages: ['postgresql'], prepare: prepareScript },
  container(node, nodes, variant) {
    const peers = nodes.filter((other) => other !== node);
    const options = optionsOf(node, peers, variant).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
    return {
      image: 'postgres',
      command: ['bash', '-c', startScript, 'postgres', ...options],
      environment: { FIRST: node === nodes[0] ? 'yes' : 'no', PEERS: peers.join(' ') },
      ports: [port],
      dataFolder: '/data',
      // The fast shutdown; at SIGTERM it would wait until all clients have gone.
      stopSignal: 'SIGINT',
    };
  },
  assemble: replicated,
  async control(address, { promote }) {
    if (promote !== true) return null;
    const [row] = await ask(address, 'select pg_promote(true, 15) as promoted', 18_000);
    if (row?.promoted !== true) throw new Error('it was not promoted within 15 s');
    return 'promoted';
  },
};

/** A value that is written at the primary is read at every standby, and the primary says how it replicates to them. */
export async function replicated(addresses: Readonly<Record<NodeId, string>>): Promise<string | undefined> {
  const states = await Promise.all(
    Object.entries(addresses).map(async ([node, address]) => ({
      node,
      address,
      ...(await ask(address, stateQuery))[0],
    })),
  );
  const primary = states.find((state) => 'primary' in state && state.primary === true);
  if (primary === undefined) return undefined;
  const standbys = states.filter((state) => state !== primary);
  const replicas = await ask(
    primary.address,
    "select application_name, sync_state from pg_stat_replication where state = 'streaming' order by 1",
  );
  if (replicas.length < standbys.length) return undefined;
  const mark = `${Date.now()}`;
  await ask(primary.address, `insert into marks values ('${mark}')`, 5000);
  const isRead = async ({ address }: { readonly address: string }, tries = 50): Promise<boolean> =>
    (await ask(address, `select 1 from marks where value = '${mark}'`)).length > 0 ||
    (tries > 0 && isRead({ address }, tries - 1));
  for (const standby of standbys) if (!(await isRead(standby))) return undefined;
  const streams = replicas.map(({ application_name, sync_state }) => `${application_name} (${sync_state})`);
  return standbys.length === 0
    ? `a row was written at ${primary.node}`
    : `a row that was written at ${primary.node} was read at ${standbys.map(({ node }) => node).join(' and ')}; it streams to ${streams.join(' and ')}`;
}

/** The primary's timeline is told by the name of the file that it writes: the control file lags behind. */
const stateQuery = `select not pg_is_in_recovery() as primary,
  case when pg_is_in_recovery() then null
    else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end as timeline,
  pg_wal_lsn_diff(case when pg_is_in_recovery() then coalesce(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    else pg_current_wal_lsn() end, '0/0') as position`;

/** A timeline begins with each promotion. */
export function leads(state: Json): { term: number } | undefined {
  const { primary, timeline } = state as { readonly primary: boolean; readonly timeline: number | null };
  return primary && timeline !== null ? { term: timeline } : undefined;
}

function optionsOf(
  node: NodeId,
  peers: readonly NodeId[],
  { fsync, synchronousCommit, standbys }: VariantSettings,
): readonly (readonly [name: string, value: string])[] {
  const names = `(${peers.join(', ')})`;
  const waitsFor: Readonly<Record<string, string>> = {
    asynchronous: '',
    first: `FIRST 1 ${names}`,
    quorum: `ANY 1 ${names}`,
  };
  return [
    ['listen_addresses', '*'],
    ['fsync', fsync === true ? 'on' : 'off'],
    ['synchronous_commit', String(synchronousCommit)],
    ['synchronous_standby_names', peers.length === 0 ? '' : (waitsFor[String(standbys)] ?? '')],
    // Whoever is promoted is found by the others, and only a primary is followed.
    [
      'primary_conninfo',
      `host=${peers.join(',')} user=postgres application_name=${node} target_session_attrs=primary connect_timeout=2`,
    ],
    ...usualOptions,
  ];
}

export const usualOptions = [
  ['unix_socket_directories', '/tmp'],
  ['wal_keep_size', '256MB'],
  // At the start after a crash, in place of a sync of each of a thousand files.
  ['recovery_init_sync_method', 'syncfs'],
  // Found out within seconds, not within a minute, that the other end is gone.
  ['wal_receiver_timeout', '3s'],
  ['wal_sender_timeout', '3s'],
  ['wal_retrieve_retry_interval', '200ms'],
  ['shared_buffers', '32MB'],
  ['max_connections', '200'],
  ['lc_messages', 'C'],
  ['jit', 'off'],
] as const;
