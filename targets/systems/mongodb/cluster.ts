/** Starts and inspects a replica set. The server comes from conda-forge, which has no shell for it, so a job with the driver forms the set. */
import type { MongoClient } from 'mongodb';
import type { System } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { noLogin } from '#harness/databases/family';
import { portOf } from '#harness/databases/wire';
import { withTimeout } from '../parts/library.ts';
import { type Session, withPooledSession } from '../parts/session-client.ts';
import { close, open } from './connection.ts';

const port = 27_017;

export async function connect(address: string): Promise<Session & { readonly client: MongoClient }> {
  const client = await open({ ...portOf(address), login: noLogin });
  let isOpen = true;
  function end(): void {
    isOpen = false;
    close(client);
  }
  return { client, isOpen: () => isOpen, end };
}

const withConnection = withPooledSession(connect);

const hello = (address: string) =>
  withConnection(address, ({ client }) => withTimeout(client.db('admin').command({ isMaster: 1 }), 2000));

function initiation(nodes: readonly NodeId[]): string {
  const members = nodes.map((host, _id) => ({ _id, host }));
  const set = { _id: 'pitchpole', members, settings: { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500 } };
  return `const client = new (require('/opt/mongodb/npm/node_modules/mongodb').MongoClient)('mongodb://${nodes[0]}/?directConnection=true');
client.db('admin').command({ replSetInitiate: ${JSON.stringify(set)} }).finally(() => client.close());`;
}

export const system: System = {
  image: { name: 'mongodb', packages: [], conda: ['mongodb=8.3.7'], npm: ['mongodb@8.0.0'] },
  container: () => ({
    image: 'mongodb',
    command: [
      '/opt/mongodb/conda/bin/mongod',
      ...['--replSet=pitchpole', '--dbpath=/data', '--bind_ip_all', '--quiet'],
      ...['--oplogSize=50', '--wiredTigerCacheSizeGB=0.25'],
    ],
    ports: [port],
  }),
  helpers: (nodes) => ({
    setup: { image: 'mongodb', command: ['node', '-e', initiation(nodes)], ports: [], once: true, after: nodes },
  }),
  ready: (address) => hello(address).then(() => true),
  async inspect(address) {
    const { ismaster, electionId = 0 } = await hello(address);
    // The term is the end of that ID.
    return { leads: ismaster === true, term: Number.parseInt(String(electionId).slice(-8), 16) };
  },
  async assemble(addresses) {
    const answers = await Promise.all(Object.values(addresses).map(hello));
    const isFormed = answers.every(({ primary, ismaster, secondary }) => primary && (ismaster || secondary));
    return isFormed ? `all members follow ${answers[0]?.primary}` : undefined;
  },
};
