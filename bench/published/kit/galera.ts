// Three nodes of Galera.
// innodb_snapshot_isolation is on, as in the reported release. Its setup guide recommends innodb_flush_log_at_trx_commit=0.
import { type Config, defineService, sqlTransactions } from 'pitchpole';
import { debian, only } from './containers.ts';

export const galera = (survives: 'nothing' | 'kill', consistency: string): Config =>
  only(
    defineService({
      name: 'service',
      nodes: 3,
      container: (node, nodes) => ({
        ...debian('bash', '/app/start.sh', '--innodb-snapshot-isolation=ON', '--innodb-flush-log-at-trx-commit=0'),
        environment: { PEERS: nodes.join(',') },
        ports: [3306],
        dataFolder: '/data',
        after: node === 'n1' ? [] : ['n1'],
      }),
      survives,
      electionTimeout: '5s', // evs.suspect_timeout
      clients: sqlTransactions({
        protocol: 'mysql',
        user: 'test',
        database: 'test',
        isolation: 'repeatable-read',
        consistency,
      }),
    }),
  );
