/** MySQL, MariaDB and whatever else speaks their protocol: alone, with replicas, with Galera or with Group Replication. */
import type { Family } from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import { driver } from '../connection.ts';
import { describe, type Facts, findGap } from './describe.ts';
import { plan } from './plan.ts';
import { connect } from './session.ts';

/** A greeting begins with the version of the protocol. An error may come in its place. */
const firstBytes = [10, 0xff];

export const mysql: Family<Facts> = {
  name: 'mysql',
  title: 'MySQL',
  protocols: {
    mysql: {
      usualPorts: [3306],
      upgradesToTls: true,
      async answers(port) {
        const packet = await greet(port);
        return packet.length > 4 && packet.readUInt32LE() === packet.length - 4 && firstBytes.includes(packet[4] ?? 0);
      },
    },
  },
  drivers: [driver],
  usualUsers: ['root'],
  hasDatabases: true,
  writeOptions: {},
  dataSetting: 'datadir',
  describe,
  findGap,
  connect,
  dataFoldersOf: ({ workingFolder }) => [workingFolder],
  plan,
};
