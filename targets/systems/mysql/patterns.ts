/** The `mysql` target: a primary and replicas with GTID replication. */
import { defineTarget } from '../../catalogue/define.ts';
import { configuration } from './configuration/index.ts';
import { family, lostUpdate, replicasConverge } from './flavor.ts';
import { system } from './server.ts';

export const mysql = defineTarget({
  ...family,
  name: 'mysql',
  reference: { isolation: 'SERIALIZABLE' },
  system,
  configuration,
  patterns: [
    lostUpdate('mysql', 1, {
      section: 'MySQL: InnoDB, Consistent Nonlocking Reads',
      prevention:
        'Read with `SELECT ... FOR UPDATE`, compute the new value inside the `UPDATE`, or use `SERIALIZABLE`.',
      flaws: {
        'repeatable-read': { about: '`REPEATABLE READ` (the default)', switches: { isolation: 'REPEATABLE-READ' } },
      },
    }),
    replicasConverge('mysql'),
  ],
});
