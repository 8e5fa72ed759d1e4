/** A connection to PostgreSQL by its client library for Node, `pg`. */
import { inTime, load } from '../parts/library.ts';
import type { Session } from '../parts/session-client.ts';

export const library = 'pg';

/** Long beside an answer, short beside a fault. */
const timeoutMs = 1500;

export interface Answer {
  /** What was done, as the server says it: `COMMIT`, or `ROLLBACK` where that was all it could do. */
  readonly command: string;
  readonly rowCount: number | null;
  readonly rows: readonly Readonly<Record<string, unknown>>[];
}

export interface Database extends Session {
  query(text: string, values?: readonly unknown[]): Promise<Answer>;
}

/** As much of the library as is used here. */
interface Library {
  readonly Client: new (options: Readonly<Record<string, unknown>>) => LibraryClient;
}

interface LibraryClient {
  connect(): Promise<unknown>;
  query(text: string, values: unknown[]): Promise<Answer>;
  on(event: 'error' | 'end', listener: () => void): void;
  readonly connection: { readonly stream: { destroy(): void; unref(): void } };
}

/** @param address `host:port`. Rejects where nobody answers there in time, or lets nobody in. */
export async function connect(address: string, waitsMs = timeoutMs): Promise<Database> {
  const { Client } = load<Library>(library);
  const [host, port] = address.split(':');
  // A `Client`, not a `Pool`: that one would connect anew in silence. A client retries nothing, and has one statement at a time here,
  // so that its queue stays empty.
  const client = new Client({ host, port: Number(port), user: 'postgres', database: 'postgres' });
  let isOpen = true;
  const end = (): void => {
    isOpen = false;
    client.connection.stream.destroy();
  };
  // Whoever waits for an answer is told by its rejection; without a listener the process would end of it.
  for (const event of ['error', 'end'] as const) client.on(event, end);
  try {
    await inTime(client.connect(), waitsMs);
  } catch (error) {
    end();
    throw error;
  }
  // Of ours, not the library's: `query_timeout` leaves the statement at work on a connection that looks free.
  // A connection on which nobody waits keeps no process alive.
  client.connection.stream.unref();
  return { query: (text, values = []) => inTime(client.query(text, [...values]), waitsMs), isOpen: () => isOpen, end };
}

/** One statement through a connection of its own. */
export async function ask(address: string, text: string, waitsMs?: number): Promise<Answer['rows']> {
  const database = await connect(address, waitsMs);
  try {
    return (await database.query(text)).rows;
  } finally {
    database.end();
  }
}

/** By address: whoever looks at a server again and again does so through one connection, since each costs it a process. */
const watched = new Map<string, Promise<Database>>();
const turns = new Map<string, Promise<unknown>>();

/** The same as `ask`, through a connection that is kept. One question at a time: the library's queue stays empty. */
export function watch(address: string, text: string): Promise<Answer['rows']> {
  const look = async (): Promise<Answer['rows']> => {
    const known = watched.get(address) ?? connect(address);
    watched.set(address, known);
    try {
      return (await (await known).query(text)).rows;
    } catch (error) {
      watched.delete(address);
      known.then(({ end }) => end()).catch(() => {});
      throw error;
    }
  };
  const turn = (turns.get(address) ?? Promise.resolve()).then(look, look);
  turns.set(address, turn);
  return turn;
}

/**
 * An `ERROR` takes back all that the statement did, or the transaction. `FATAL` and `PANIC` end the connection, perhaps after the
 * commit. So may 40003, `statement_completion_unknown`, of databases that commit over a network.
 */
export const isRefusal = (error: unknown): boolean =>
  error instanceof Error &&
  'severity' in error &&
  error.severity === 'ERROR' &&
  !('code' in error && error.code === '40003');
