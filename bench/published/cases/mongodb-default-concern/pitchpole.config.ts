// The official driver is given one member of the replica set, and finds the primary by itself.
import { MongoClient, type MongoClientOptions } from 'mongodb';
import { type ContractCall, defineService, replication } from 'pitchpole';
import { conda, isControl, only } from '../../kit/containers.ts';

/** `member` talks only to the node of the session. */
type Call<Input = null> = ContractCall<Input, { readonly replicaSet: MongoClient; readonly member: MongoClient }>;

const connect = (address: string, options: MongoClientOptions): MongoClient =>
  new MongoClient(`mongodb://${address}`, { serverSelectionTimeoutMS: 1000, socketTimeoutMS: 5000, ...options });

const values = (client: MongoClient) => client.db('test').collection<{ _id: string; value: number }>('values');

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

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: () => ({
      ...conda('mongod', '--replSet=test', '--dbpath=/data', ...flags),
      ports: [27017],
      dataFolder: '/data',
    }),
    assemble,
    implements: replication({
      catchUpWithin: '30s',
      maxLoss: 'none',
      failoverWithin: '30s',
      rejoins: true,
      toleratesRestart: true,
      client: {
        open: ({ node, address }: ContractCall) => ({
          replicaSet: connect(address(node), { replicaSet: 'test', ...(isControl && { w: 'majority' }) }),
          member: connect(address(node), { directConnection: true }),
        }),
        close: ({ session }: Call) => Promise.all([session.replicaSet.close(), session.member.close()]),
        write: ({ key, input, session }: Call<number>) =>
          values(session.replicaSet).updateOne({ _id: key }, { $set: { value: input } }, { upsert: true }),
        read: async ({ key, session }: Call) => (await values(session.member).findOne({ _id: key }))?.value ?? null,
        isPrimary: async ({ session }: Call) => (await session.member.db('admin').command({ isMaster: 1 })).ismaster,
      },
    }),
  }),
);
