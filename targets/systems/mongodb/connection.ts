/** Connections to one MongoDB server. None retries a request, or follows the set to another server. */
import type { MongoClient } from 'mongodb';
import { errorMessage } from '#harness/core/util/errors';
import { type Entrance, LoginRefused } from '#harness/databases/family';
import { library } from '#harness/service/library';

export const driver = 'mongodb';

const authenticationFailed = 18;
const timeoutMs = 2000;

/** An administrator is defined in `admin`, and an application's user mostly in its own database. */
export async function open(entrance: Entrance): Promise<MongoClient> {
  const { database } = entrance.login;
  return openWith(entrance, 'admin').catch((error: unknown) =>
    error instanceof LoginRefused && database !== undefined ? openWith(entrance, database) : Promise.reject(error),
  );
}

async function openWith({ host, port, tls, login }: Entrance, authSource: string): Promise<MongoClient> {
  const { MongoClient } = library<typeof import('mongodb')>(driver);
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
