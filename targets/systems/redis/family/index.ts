/** Redis, Valkey and whatever else speaks their protocol: alone, with replicas, with Sentinel or as a cluster. */
import type { Family } from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import { count } from '../../parts/family.ts';
import { driver } from '../connection.ts';
import { describe, type Facts, findGap } from './describe.ts';
import { plan } from './plan.ts';
import { connect } from './session.ts';

export const redis: Family<Facts> = {
  name: 'redis',
  title: 'Redis',
  protocols: {
    redis: {
      usualPorts: [6379, 26_379],
      answers: async (port) =>
        /^(\+PONG|-(NOAUTH|NOPERM|DENIED|LOADING|MASTERDOWN))/.test(String(await greet(port, '*1\r\n$4\r\nPING\r\n'))),
    },
  },
  drivers: [driver],
  usualUsers: [''],
  writeOptions: { wait: count },
  dataSetting: 'dir',
  describe,
  findGap,
  connect,
  dataFoldersOf: ({ workingFolder }) => [workingFolder],
  plan,
};
