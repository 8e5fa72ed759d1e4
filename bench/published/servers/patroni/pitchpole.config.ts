// PostgreSQL under Patroni in its strict synchronous mode. The etcd that holds the leader key gets no faults.
import { defineService, sqlTransactions } from 'pitchpole';
import { only, started } from '../kit.ts';

const node = started(import.meta.url, 5432, 8008);

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (name) => ({ ...node(name), after: ['etcd'] }),
    helpers: () => ({ etcd: started(import.meta.url, 2379)('etcd') }),
    survives: 'power-loss',
    electionTimeout: '12s',
    clients: sqlTransactions({
      protocol: 'postgres',
      user: 'postgres',
      database: 'postgres',
      isolation: 'repeatable-read',
      consistency: 'snapshot-isolation',
    }),
  }),
);
