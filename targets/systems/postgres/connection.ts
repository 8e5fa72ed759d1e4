/** A connection to PostgreSQL, using the `pg` library. */
import { load, withTimeout } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';
import type { Login } from '../sql/dialect.ts';

export const library = 'pg';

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

/** The part of the library that is used here. */
interface Library {
  readonly Client: new (options: Readonly<Record<string, unknown>>) => LibraryClient;
}

interface LibraryClient {
  connect(): Promise<unknown>;
  query(text: string, values: unknown[]): Promise<QueryResult>;
  on(event: 'error' | 'end', listener: () => void): void;
  readonly connection: { readonly stream: { destroy(): void; unref(): void } };
}

/** Connects to `host:port`. Rejects if the server does not respond in time or refuses the connection. */
export async function connect(address: string, waitMs = timeoutMs, login = superuser): Promise<Database> {
  const { Client } = load<Library>(library);
  const [host, port] = address.split(':');
  // As a function, an empty password keeps the driver from looking in the user's variables and files.
  const password = (): string => login.password;
  // A `Client` never retries or reconnects, unlike a `Pool`. Only one statement runs at a time, so nothing is queued.
  const client = new Client({ host, port: Number(port), ...login, password, ssl: false });
  let isOpen = true;
  const end = (): void => {
    isOpen = false;
    client.connection.stream.destroy();
  };
  // Errors reach the caller as rejections. Without a listener, the error event would crash the process.
  for (const event of ['error', 'end'] as const) client.on(event, end);
  try {
    await withTimeout(client.connect(), waitMs);
  } catch (error) {
    end();
    throw error;
  }
  // An idle connection must not keep the process alive.
  client.connection.stream.unref();
  // Use our own timeout: after `query_timeout` the statement keeps running on a connection that looks idle.
  return {
    query: (text, values = []) => withTimeout(client.query(text, [...values]), waitMs),
    isOpen: () => isOpen,
    end,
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
