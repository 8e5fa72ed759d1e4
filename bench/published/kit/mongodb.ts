/** A replica set of three members, with an election timeout of 2 s. */
import { MongoClient, type MongoClientOptions } from 'mongodb';
import { conda } from './containers.ts';

export const connect = (address: string, options: MongoClientOptions): MongoClient =>
  new MongoClient(`mongodb://${address}`, { serverSelectionTimeoutMS: 1000, socketTimeoutMS: 5000, ...options });

async function assemble(addresses: Readonly<Record<string, string>>): Promise<string | undefined> {
  const client = connect(String(addresses.n1), { directConnection: true });
  const admin = client.db('admin');
  const members = Object.keys(addresses).map((host, _id) => ({ _id, host }));
  const settings = { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500 };
  try {
    const { setName } = await admin.command({ isMaster: 1 });
    if (setName === undefined) await admin.command({ replSetInitiate: { _id: 'test', members, settings } });
    const status = await admin.command({ replSetGetStatus: 1 });
    const states = status.members
      .map(({ stateStr }: { stateStr: string }) => stateStr)
      .sort()
      .join(', ');
    return states === 'PRIMARY, SECONDARY, SECONDARY' ? states : undefined;
  } finally {
    await client.close();
  }
}

const flags = [
  '--bind_ip_all',
  '--oplogSize=50',
  '--wiredTigerCacheSizeGB=0.25',
  '--enableFreeMonitoring=off',
  '--quiet',
];

export const members = {
  name: 'service',
  nodes: 3,
  container: () => ({
    ...conda('mongod', '--replSet=test', '--dbpath=/data', ...flags),
    ports: [27017],
    dataFolder: '/data',
  }),
  assemble,
};
