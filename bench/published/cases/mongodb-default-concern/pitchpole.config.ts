// The official driver is given one member of the replica set, and finds the primary by itself.
import type { MongoClient } from 'mongodb';
import { type ContractCall, defineService, replication } from 'pitchpole';
import { isControl, only } from '../../kit/containers.ts';
import { connect, members } from '../../kit/mongodb.ts';

/** `member` talks only to the node of the session. */
type Call<Input = null> = ContractCall<Input, { readonly replicaSet: MongoClient; readonly member: MongoClient }>;

const values = (client: MongoClient) => client.db('test').collection<{ _id: string; value: number }>('values');

export default only(
  defineService({
    ...members,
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
