/** MongoDB and whatever else speaks its protocol: alone, or as a replica set. */
import type { Family } from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import { library } from '#harness/service/library';
import { foldersOpenIn, oneOf } from '../../parts/family.ts';
import { driver } from '../connection.ts';
import { describe, type Facts, findGap } from './describe.ts';
import { plan } from './plan.ts';
import { connect } from './session.ts';

/** The code of the one message that servers of all versions take. */
const opQuery = 2004;

export const mongodb: Family<Facts> = {
  name: 'mongodb',
  title: 'MongoDB',
  protocols: {
    mongodb: {
      usualPorts: [27_017],
      answers: async (port) => (await greet(port, handshake())).includes('maxWireVersion'),
    },
  },
  drivers: [driver],
  usualUsers: [''],
  hasDatabases: true,
  writeOptions: {
    w: { accepts: /^(majority|[1-9])$/, expected: 'majority, or a number from 1 to 9' },
    j: oneOf('true', 'false'),
  },
  dataSetting: 'dbpath',
  describe,
  findGap,
  connect,
  dataFoldersOf: (server) => foldersOpenIn(server, /^(.*)\/WiredTiger\.lock$/),
  plan,
};

function handshake(): Buffer {
  const { serialize } = library<typeof import('bson')>('bson');
  const numbers = (...values: number[]): Buffer => Buffer.from(Int32Array.from(values).buffer);
  // The request's ID, what it answers, its code and flags; the collection; how many to skip and to return; the query.
  const rest = Buffer.concat([
    numbers(1, 0, opQuery, 0),
    Buffer.from('admin.$cmd\0'),
    numbers(0, -1),
    serialize({ isMaster: 1 }),
  ]);
  return Buffer.concat([numbers(4 + rest.length), rest]);
}
