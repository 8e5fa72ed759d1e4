// A replica set of MongoDB, with majority writes and linearizable reads.
import type { MongoClient } from 'mongodb';
import { type ContractCall, consensus, defineService } from 'pitchpole';
import { connect, members } from '../../kit/mongodb.ts';
import { only, started } from '../kit.ts';

type Call<Input = null> = ContractCall<Input, MongoClient>;

const open = (address: string) => connect(address, { directConnection: true, retryWrites: false }).connect();
const values = (client: MongoClient) => client.db('test').collection<{ _id: string; input: number }>('values');

export default only(
  defineService({
    ...members,
    container: started(import.meta.url, 27_017),
    async inspect(address) {
      const client = await open(address);
      const hello = client.db('admin').command({ hello: 1 });
      const { isWritablePrimary, electionId } = await hello.finally(() => client.close());
      return { isWritablePrimary, term: Number.parseInt(String(electionId ?? 0).slice(-8), 16) };
    },
    leads: ({ isWritablePrimary, term }) => isWritablePrimary === true && { term: Number(term) },
    implements: consensus({
      electionTimeout: '3s',
      survives: 'power-loss',
      client: {
        open: ({ node, address }: ContractCall) => open(address(node)),
        close: ({ session }: Call) => session.close(),
        write: ({ session, key, input }: Call<number>) =>
          values(session).updateOne(
            { _id: key },
            { $set: { input } },
            { upsert: true, writeConcern: { w: 'majority', j: true } },
          ),
        async read({ session, key }: Call) {
          const found = await values(session).findOne(
            { _id: key },
            { readConcern: { level: 'linearizable' }, maxTimeMS: 2000 },
          );
          return found?.input ?? null;
        },
      },
    }),
  }),
);
