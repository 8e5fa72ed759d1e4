/**
 * Starts and inspects an etcd cluster with one member per container.
 *
 * The status endpoint reports the term of the last applied entry. A newly elected leader therefore reports its
 * predecessor's term until its own first entry is applied, which can take seconds on a busy disk. So a member counts as
 * leader only after it has served a quorum read, and its term is read after that.
 */
import type { ImageRecipe, System } from '#harness/core/model/target';
import type { Json, NodeId } from '#harness/core/model/types';
import { fetchJson } from '../parts/http.ts';
import { post, type Status } from './connection.ts';

/** Serves gRPC and its JSON gateway. */
export const clientPort = 2379;
export const peerPort = 2380;
/** etcd's defaults, set explicitly because the checkers depend on them. */
export const timing = { heartbeatMs: 100, electionTimeoutMs: 1000 };

const compiled = (name: string, version: string): ImageRecipe => ({
  name,
  packages: [],
  go: [`go.etcd.io/etcd/server/v3@v${version}`],
  prepare: `ln -s /opt/${name}/go/server /usr/local/bin/etcd`,
});

export const system: System = {
  image: {
    name: 'etcd',
    packages: ['etcd-server'],
    atVersion: (version) => compiled('etcd', version),
    official: { repositories: ['gcr.io/etcd-development/etcd', 'quay.io/coreos/etcd'], program: '/usr/local/bin/etcd' },
  },
  images: [compiled('etcd-3.7', '3.7.3')],
  container(node, nodes) {
    const peer = (id: NodeId): string => `http://${id}:${peerPort}`;
    return {
      image: 'etcd',
      command: [
        'etcd',
        ...flag('name', node),
        // Use a subfolder, because the file system keeps its own files in the root of the volume.
        ...flag('data-dir', '/data/etcd'),
        ...flag('listen-peer-urls', `http://0.0.0.0:${peerPort}`),
        ...flag('initial-advertise-peer-urls', peer(node)),
        ...flag('listen-client-urls', `http://0.0.0.0:${clientPort}`),
        ...flag('advertise-client-urls', `http://${node}:${clientPort}`),
        ...flag('initial-cluster', nodes.map((id) => `${id}=${peer(id)}`).join(',')),
        ...flag('initial-cluster-state', 'new'),
        ...flag('heartbeat-interval', timing.heartbeatMs),
        ...flag('election-timeout', timing.electionTimeoutMs),
        ...flag('logger', 'zap'),
        ...flag('log-level', 'warn'),
      ],
      ports: [clientPort],
      dataFolder: '/data',
    };
  },
  async inspect(address) {
    const state = await statusOf(address);
    if (state.leader !== state.member) return { ...state, confirmed: false };
    const confirmed = await confirmsQuorum(address);
    return { ...(await statusOf(address)), confirmed };
  },
  async ready(address) {
    return (await fetchJson<{ health?: string }>(address, '/health', { method: 'GET' })).health === 'true';
  },
};

/** A member is the leader if its status names itself and a quorum has confirmed it. */
export function leads(state: Json): { term: number } | undefined {
  const { member, leader, term, confirmed } = state as Pick<MemberState, 'member' | 'leader' | 'term'> & {
    confirmed: boolean;
  };
  return confirmed && leader !== null && leader === member ? { term } : undefined;
}

interface MemberState {
  readonly [key: string]: Json;
  readonly member: string;
  readonly leader: string | null;
  readonly term: number;
}

async function statusOf(address: string): Promise<MemberState> {
  const status = await post<Status>(address, 'maintenance/status', {}, 1000);
  return {
    member: status.header.member_id,
    leader: status.leader ?? null,
    term: Number(status.raftTerm ?? 0),
    index: Number(status.raftIndex ?? 0),
    revision: Number(status.header.revision ?? 0),
    databaseBytes: Number(status.dbSize ?? 0),
  };
}

/**
 * Sends a linearizable read. A leader serves it only with a quorum, and after it has applied an entry of its own term.
 */
const confirmsQuorum = (address: string): Promise<boolean> =>
  post(address, 'kv/range', { key: 'AA==', count_only: true }, 500).then(
    () => true,
    () => false,
  );

const flag = (name: string, value: string | number): string[] => [`--${name}`, String(value)];
