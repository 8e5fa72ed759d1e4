import { consensus, defineConfig, defineService, type Json } from 'pitchpole';

const command = (node: string, nodes: readonly string[]) => `etcd --name ${node} --data-dir /data/etcd
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${node}:2380
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${node}:2379
  --initial-cluster ${nodes.map((id) => `${id}=http://${id}:2380`)}`;

const etcd = defineService({
  name: 'kv',
  nodes: 3,
  image: { name: 'etcd', packages: ['etcd-server'] },
  container: (node, nodes) => ({
    image: 'etcd',
    command: command(node, nodes).split(/\s+/),
    ports: [2379],
    dataFolder: '/data',
  }),
  inspect: async (at) =>
    (await fetch(`http://${at}/v3/maintenance/status`, { method: 'POST' })).json() as Promise<Json>,
  leads: ({ leader, header, raftTerm }) =>
    !!leader && leader === Object(header).member_id && { term: Number(raftTerm) },
  implements: consensus({
    electionTimeout: '2s',
    survives: 'power-loss',
    client: {
      async read({ key, post }) {
        const { kvs } = await post<{ kvs?: [{ value: string }] }>('/v3/kv/range', { key: btoa(key) });
        return kvs && Number(atob(kvs[0].value));
      },
      write: ({ key, input, post }) => post('/v3/kv/put', { key: btoa(key), value: btoa(`${input}`) }),
    },
  }),
});

export default defineConfig({ targets: [etcd], builtIn: false, world: 'docker' });
