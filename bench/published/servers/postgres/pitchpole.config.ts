// PostgreSQL with two streaming standbys, one of which must confirm each commit.
import { defineService, sqlTransactions } from 'pitchpole';
import { foundedByFirst, only } from '../kit.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node) => ({
      ...foundedByFirst(import.meta.url, 5432)(node),
      image: 'postgres:15',
      dataFolder: '/var/lib/postgresql/data',
      healthCheck: { command: 'pg_isready -h 127.0.0.1' },
    }),
    survives: 'kill',
    electionTimeout: '2s',
    clients: sqlTransactions({ protocol: 'postgres', isolation: 'repeatable-read', consistency: 'snapshot-isolation' }),
  }),
);
