/** Kafka and whatever else speaks its protocol, with KRaft or with ZooKeeper. */
import type { Family } from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import { count, foldersOpenIn, oneOf } from '../../parts/family.ts';
import { name, protocolName } from '../connection.ts';
import { describe, type Facts, findGap } from './describe.ts';
import { plan } from './plan.ts';
import { connect } from './session.ts';

const correlationId = '70697463';
/** The length, the request `ApiVersions` in version 0, its ID, and no name of the client. */
const apiVersions = Buffer.from(`0000000a00120000${correlationId}ffff`, 'hex');

export const kafka: Family<Facts> = {
  name: 'kafka',
  title: 'Kafka',
  protocols: {
    kafka: {
      usualPorts: [9092],
      answers: async (port) => (await greet(port, apiVersions)).toString('hex', 4, 8) === correlationId,
    },
  },
  drivers: [name, protocolName],
  usualUsers: [''],
  writeOptions: { acks: oneOf('1', 'all'), replicas: count },
  dataSetting: 'log.dirs',
  describe,
  findGap,
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*)\/\.lock$/),
  plan,
};
