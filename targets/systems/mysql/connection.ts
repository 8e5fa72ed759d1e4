/** Connections to MySQL, with `mysql2`. A single connection never retries or reconnects, unlike a pool. */
import { once } from 'node:events';
import type { Connection } from 'mysql2';
import type { Entrance } from '#harness/databases/family';
import { connectTo } from '#harness/databases/wire';
import { library } from '#harness/service/library';
import { loginTimeoutMs, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const driver = 'mysql2';

export interface Opened extends Session {
  readonly connection: Connection;
}

export async function open({ host, port, tls, login }: Entrance, timeoutMs = loginTimeoutMs): Promise<Opened> {
  const { createConnection } = library<typeof import('mysql2')>(driver);
  const { user, password, database = '' } = login;
  const stream = connectTo({ host, port });
  const ssl = tls && {
    rejectUnauthorized: false,
    ...(tls.cert && tls.key && { cert: String(tls.cert), key: String(tls.key) }),
  };
  const connection = createConnection({ stream, user, password, database, ...(ssl && { ssl }) });
  // Newer drivers log in to MySQL 8 and later only with this. Older ones warn of it, if it is given as an option.
  Object.assign(connection.config, { allowPublicKeyRetrieval: true });
  function end(): void {
    connection.destroy();
    stream.destroy();
  }
  connection.on('error', end);
  try {
    await withTimeout(once(connection, 'connect'), timeoutMs);
  } catch (error) {
    end();
    throw error;
  }
  return { connection, isOpen: () => !stream.destroyed, end };
}
