// A primary and two streaming standbys, one of which confirms each commit. There is no failover: a primary that crashes is restarted.
import { defineService, replication } from 'pitchpole';
import { only, scripted } from '../../kit/containers.ts';
import { client, createTable } from '../../kit/postgres.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node) => ({
      ...scripted('start.sh', 'app/env', node, 5432),
      after: node === 'n1' ? [] : ['n1'],
      stopSignal: 'SIGINT',
      healthCheck: { command: 'pg_isready -h 127.0.0.1 -U postgres' },
    }),
    setup: ({ address }) => createTable(address('n1')),
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'none',
      toleratesRestart: true,
      survives: 'power-loss',
      client,
    }),
  }),
);
