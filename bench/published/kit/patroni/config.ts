// PostgreSQL under Patroni in its strict synchronous mode, with three members of etcd that also get faults.
import { defineService, sqlTransactions } from 'pitchpole';
import { only } from '../containers.ts';
import { container, databases, etcd } from './nodes.ts';

export default only(
  defineService({
    name: 'service',
    nodes: [...databases, ...etcd.nodes],
    clientNodes: databases,
    groups: { db: { nodes: databases }, etcd },
    container: container({ synchronous_mode: true, synchronous_mode_strict: true }),
    inspect: async (_, node) => (await fetch(`http://${node}:8008/patroni`)).json(),
    leads: (state) => state.role === 'master' || state.role === 'primary',
    survives: 'power-loss',
    electionTimeout: '22s',
    scenario: { recoverWithin: '2m' },
    hooks: {
      async transfer({ at, node, input }) {
        const { members } = await at(node, 8008).get<{ members: { name: string; role: string }[] }>('/cluster');
        const leader = members.find(({ role }) => role === 'leader')?.name;
        return at(node, 8008).post('/switchover', { leader, candidate: input });
      },
      reload: ({ at, node }) => at(node, 8008).post('/reload'),
    },
    clients: sqlTransactions({
      protocol: 'postgres',
      user: 'postgres',
      database: 'postgres',
      isolation: 'repeatable-read',
      consistency: 'snapshot-isolation',
    }),
  }),
  {
    knownFailures: [
      { pattern: 'service/generated', anomaly: 'dirty-read', because: 'Patroni documents it', until: '2099-01-01' },
    ],
  },
);
