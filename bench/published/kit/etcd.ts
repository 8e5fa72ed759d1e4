/** What the cases of etcd share: its containers, and its keys as registers. */
import {
  type Contract,
  consensus,
  defineService,
  type Json,
  type Service,
  type SystemContainer,
  type Target,
} from 'pitchpole';
import { go } from './containers.ts';

type Hooks = NonNullable<Parameters<typeof consensus>[0]['hooks']>;

export const member = (node: string, nodes: readonly string[]): SystemContainer => withFlags(go, node, nodes);

function withFlags(program: typeof go, node: string, nodes: readonly string[]): SystemContainer {
  const flags = `--name ${node} --data-dir /data/etcd
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${node}:2380
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${node}:2379
    --initial-cluster ${nodes.map((id) => `${id}=http://${id}:2380`)}`;
  return { ...program(...flags.split(/\s+/)), ports: [2379], dataFolder: '/data' };
}

/** Starts etcd with a snapshot after every 20 entries. */
export const withSnapshots =
  (program: typeof go): typeof go =>
  (...flags) =>
    program(...flags, '--snapshot-count', '20');

/** @param program starts etcd with these flags */
export const threeMembers = (contract: Contract, program = go, more: Partial<Service> = {}): Target =>
  defineService({
    name: 'service',
    nodes: 3,
    container: (node, nodes) => withFlags(program, node, nodes),
    inspect: async (at) =>
      (await fetch(`http://${at}/v3/maintenance/status`, { method: 'POST', body: '{}' })).json() as Promise<Json>,
    leads: ({ leader, header, raftTerm }) =>
      !!leader && leader === Object(header).member_id && { term: Number(raftTerm) },
    implements: contract,
    ...more,
  });

export const cluster = (hooks: Hooks): Target =>
  threeMembers(
    consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      hooks,
      client: {
        async read({ key, post }) {
          const { kvs } = await post<{ kvs?: [{ value: string; mod_revision: string }] }>('/v3/kv/range', {
            key: btoa(key),
          });
          return kvs && { value: Number(atob(kvs[0].value)), version: kvs[0].mod_revision };
        },
        write: ({ key, input, post }) => post('/v3/kv/put', { key: btoa(key), value: btoa(`${input}`) }),
        async cas({ key, input: [expected, value], post }) {
          const { succeeded } = await post<{ succeeded?: true }>('/v3/kv/txn', {
            compare: [{ key: btoa(key), target: 'VALUE', value: btoa(`${expected}`) }],
            success: [{ request_put: { key: btoa(key), value: btoa(`${value}`) } }],
          });
          return succeeded === true;
        },
        delete: ({ key, post }) => post('/v3/kv/deleterange', { key: btoa(key) }),
      },
    }),
  );
