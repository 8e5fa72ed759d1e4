// List transactions through the official driver, on a database with the strongest concerns.
import { ReadConcern, WriteConcern } from 'mongodb';
import { type Client, type Connection, defineService, type Json, promisedClient } from 'pitchpole';
import { isControl, only } from '../../kit/containers.ts';
import { connect, members } from '../../kit/mongodb.ts';

const concerns = { readConcern: new ReadConcern('snapshot'), writeConcern: new WriteConcern('majority') };

function transactions({ address, node }: Connection): Client {
  const client = connect(address(node), { replicaSet: 'test' });
  const lists = client.db('test', concerns).collection<{ _id: string; values: number[] }>('lists');
  return promisedClient(
    async ({ input }) => {
      const session = client.startSession();
      const output: Json[] = [];
      let isCommitting = false;
      try {
        await client.connect();
        session.startTransaction(isControl ? concerns : {});
        for (const [verb, _id, value] of input as [string, string, number][]) {
          if (verb === 'append')
            await lists.updateOne({ _id }, { $push: { values: value } }, { upsert: true, session });
          output.push([verb, _id, verb === 'r' ? ((await lists.findOne({ _id }, { session }))?.values ?? []) : value]);
        }
        isCommitting = true;
        await session.commitTransaction();
        return { type: 'ok', output };
      } catch (error) {
        return { type: isCommitting ? 'info' : 'fail', error: String(error) };
      } finally {
        await session.endSession();
      }
    },
    () => void client.close(),
  );
}

export default only(
  defineService({
    ...members,
    async setup({ address }) {
      const client = connect(address('n1'), { replicaSet: 'test', w: 3 });
      await client
        .db('test')
        .createCollection('lists')
        .finally(() => client.close());
    },
    survives: 'kill',
    electionTimeout: '2s',
    clients: { 'txn-list-append': transactions },
    scenario: { workloadOptions: { consistency: 'snapshot-isolation' } },
  }),
);
