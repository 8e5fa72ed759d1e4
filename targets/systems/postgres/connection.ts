/** Connections to PostgreSQL, with `pg`. Its `Client` never retries or reconnects, unlike a `Pool`. */
import type { Socket } from 'node:net';
import type { Client } from 'pg';
import type { Entrance } from '#harness/databases/family';
import { portOf } from '#harness/databases/wire';
import { library } from '#harness/service/library';
import { loginTimeoutMs, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';
import type { Login } from '../sql/dialect.ts';

export const driver = 'pg';

/** Much longer than a normal response, and shorter than a fault. */
const timeoutMs = 1500;
const superuser: Login = { user: 'postgres', password: '', database: 'postgres' };

export interface QueryResult {
  /** The server's command tag. A commit of an aborted transaction returns `ROLLBACK` instead of `COMMIT`. */
  readonly command: string;
  readonly rowCount: number | null;
  readonly rows: readonly Readonly<Record<string, unknown>>[];
}

export interface Database extends Session {
  query(text: string, values?: readonly unknown[]): Promise<QueryResult>;
}

export async function open({ host, port, tls, login }: Entrance, waitMs = loginTimeoutMs): Promise<Client> {
  const { Client } = library<typeof import('pg')>(driver);
  const { user, database = 'postgres' } = login;
  // As a function, an empty password keeps the driver from looking in the user's variables and files.
  const client = new Client({ host, port, user, password: () => login.password, database, ssl: tls ?? false });
  // Errors reach the caller as rejections. Without a listener, the event would crash the process.
  client.on('error', () => close(client));
  try {
    await withTimeout(client.connect(), waitMs);
    return client;
  } catch (error) {
    close(client);
    throw error;
  }
}

/** `end` would wait for the server. */
export const close = (client: Client): void => void client.connection.stream.destroy();

/** Connects to `host:port`. Each request rejects if the server does not respond in time. Only one may run at a time. */
export async function connect(address: string, waitMs = timeoutMs, login = superuser): Promise<Database> {
  const client = await open({ ...portOf(address), login }, waitMs);
  const socket = client.connection.stream as Socket;
  // An idle connection must not keep the process alive.
  socket.unref();
  // Use our own timeout: after `query_timeout` the statement keeps running on a connection that looks idle.
  return {
    query: (text, values = []) => withTimeout(client.query(text, [...values]), waitMs),
    isOpen: () => !socket.destroyed,
    end: () => close(client),
  };
}

/** Runs one statement on a new connection. */
export async function queryOnce(address: string, text: string, waitMs?: number): Promise<QueryResult['rows']> {
  const database = await connect(address, waitMs);
  try {
    return (await database.query(text)).rows;
  } finally {
    database.end();
  }
}

/** Connections for repeated polling, by address. They are reused because each one costs the server a process. */
const watched = new Map<string, Promise<Database>>();
const turns = new Map<string, Promise<unknown>>();

/** Like `queryOnce`, but on a cached connection. Calls run one at a time, so nothing is queued in the library. */
export function watch(address: string, text: string): Promise<QueryResult['rows']> {
  const poll = async (): Promise<QueryResult['rows']> => {
    const connection = watched.get(address) ?? connect(address);
    watched.set(address, connection);
    try {
      return (await (await connection).query(text)).rows;
    } catch (error) {
      watched.delete(address);
      connection.then(({ end }) => end()).catch(() => {});
      throw error;
    }
  };
  const turn = (turns.get(address) ?? Promise.resolve()).then(poll, poll);
  turns.set(address, turn);
  return turn;
}

/**
 * An `ERROR` rolls back the statement or the transaction. `FATAL` and `PANIC` close the connection, possibly after the
 * commit. Code 40003 (`statement_completion_unknown`) from a distributed database also leaves the outcome unknown.
 */
export const isRefusal = (error: unknown): boolean =>
  error instanceof Error &&
  'severity' in error &&
  error.severity === 'ERROR' &&
  !('code' in error && error.code === '40003');
