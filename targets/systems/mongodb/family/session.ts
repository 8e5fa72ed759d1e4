/** Each number is a document of one collection. */
import type { Collection, MongoClient, WriteConcernSettings } from 'mongodb';
import { errorMessage } from '#harness/core/util/errors';
import { type Endpoint, LoginRefused, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { library } from '#harness/service/library';

const authenticationFailed = 18;
const timeoutMs = 2000;

/** An administrator is defined in `admin`, and an application's user mostly in its own database. */
export async function open(endpoint: Endpoint): Promise<MongoClient> {
  const { database } = endpoint.login;
  return openWith(endpoint, 'admin').catch((error: unknown) =>
    error instanceof LoginRefused && database !== undefined ? openWith(endpoint, database) : Promise.reject(error),
  );
}

async function openWith({ host, port, tls, login }: Endpoint, authSource: string): Promise<MongoClient> {
  const { MongoClient } = library<typeof import('mongodb')>('mongodb');
  const { user: username, password } = login;
  if ((username === '') !== (password === '')) throw new LoginRefused('a login needs both a user and a password');
  const client = new MongoClient(`mongodb://${host}:${port}`, {
    directConnection: true,
    retryWrites: false,
    retryReads: false,
    serverSelectionTimeoutMS: timeoutMs,
    connectTimeoutMS: timeoutMs,
    // Streaming would take one more connection.
    serverMonitoringMode: 'poll',
    ...(username !== '' && { auth: { username, password }, authSource }),
    ...(tls && { tls: true, tlsInsecure: true, ...(tls.cert && tls.key && { cert: tls.cert, key: tls.key }) }),
  });
  try {
    return await client.connect();
  } catch (error) {
    close(client);
    throw Object(error).code === authenticationFailed ? new LoginRefused(errorMessage(error)) : error;
  }
}

export const close = (client: MongoClient): void => void client.close().catch(() => {});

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
