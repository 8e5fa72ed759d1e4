// PostgreSQL under Patroni in its strict synchronous mode, with three members of etcd that also get faults.
import { defineService, sqlTransactions } from 'pitchpole';
import { only, scripted } from '../containers.ts';

const databases = ['n1', 'n2', 'n3'];
const etcd = ['e1', 'e2', 'e3'];

export default only(
  defineService({
    name: 'service',
    nodes: [...databases, ...etcd],
    clientNodes: databases,
    groups: {
      db: { nodes: databases },
      etcd: {
        nodes: etcd,
        electionTimeout: '1250ms',
        inspect: 'POST /v3/maintenance/status',
        leads: (state) => Object(state.header).member_id === state.leader,
      },
    },
    container: (node) => ({
      ...(etcd.includes(node)
        ? scripted('start.sh', 'beside', node, 2379)
        : { ...scripted('start.sh', 'beside', node, 5432, 8008), after: etcd }),
      image: 'python:3.11-slim',
    }),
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
