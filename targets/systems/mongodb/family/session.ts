/** Each number is a document of one collection. */
import type { Collection, MongoClient, WriteConcernSettings } from 'mongodb';
import { type Endpoint, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { close, open } from '../connection.ts';

export const numbersOf = (client: MongoClient, { login }: Endpoint): Collection<{ _id: number }> =>
  client.db(login.database ?? 'pitchpole').collection(ownName);

export async function connect(endpoint: Endpoint, { writes: { w, j } }: SessionOptions): Promise<Session> {
  const client = await open(endpoint);
  const numbers = numbersOf(client, endpoint);
  const writeConcern: WriteConcernSettings = {
    ...(w !== undefined && { w: w === 'majority' ? w : Number(w) }),
    ...(j !== undefined && { journal: j === 'true' }),
  };
  const read = async (): Promise<number[]> => (await numbers.find().toArray()).map(({ _id }) => _id);
  return {
    prepare: async () => {},
    add: (value) => numbers.insertOne({ _id: value }, (w ?? j) === undefined ? {} : { writeConcern }),
    read,
    readCopy: read,
    leads: async () => (await client.db('admin').command({ isMaster: 1 })).ismaster === true,
    close: () => close(client),
  };
}
