// REPEATABLE READ is documented to read from one snapshot.
import { defineService, sqlTransactions } from 'pitchpole';
import { debian, isControl, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    container: () => ({
      ...debian('bash', '/app/start.sh', `--innodb-snapshot-isolation=${isControl ? 'ON' : 'OFF'}`),
      ports: [3306],
      dataFolder: '/data',
    }),
    survives: 'power-loss',
    clients: sqlTransactions({
      protocol: 'mysql',
      user: 'test',
      database: 'test',
      isolation: 'repeatable-read',
      consistency: 'snapshot-isolation',
    }),
  }),
);
