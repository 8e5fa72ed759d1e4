/** PostgreSQL and whatever else speaks its protocol: alone, with standbys, or under Patroni. */
import type { Family } from '#harness/databases/family';
import { askHttp, greet } from '#harness/databases/wire';
import { oneOf } from '../../parts/family.ts';
import { driver } from '../connection.ts';
import { levels } from './commits.ts';
import { describe, type Facts, findGap } from './describe.ts';
import { plan } from './plan.ts';
import { connect } from './session.ts';

/** A server answers it with one letter. */
const sslRequest = Buffer.from('0000000804d2162f', 'hex');

export const postgres: Family<Facts> = {
  name: 'postgres',
  title: 'PostgreSQL',
  protocols: {
    postgres: {
      usualPorts: [5432],
      upgradesToTls: true,
      answers: async (port) => /^[SN]$/.test(String(await greet(port, sslRequest))),
    },
    patroni: {
      usualPorts: [8008],
      answers: async (port) => /"patroni": ?\{/.test((await askHttp(port, 'GET', '/patroni'))?.text ?? ''),
    },
  },
  drivers: [driver],
  usualUsers: ['postgres'],
  hasDatabases: true,
  writeOptions: { synchronous_commit: oneOf(...levels) },
  dataSetting: 'PGDATA',
  describe,
  findGap,
  connect,
  dataFoldersOf: ({ workingFolder }) => [workingFolder],
  plan,
};
