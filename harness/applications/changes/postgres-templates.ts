/**
 * `CREATE DATABASE … TEMPLATE` locks its template, and then waits 5 s for all other connections to it to end. This watches for the lock,
 * so that pitchpole's own connections end in time.
 */
import { setTimeout as pause } from 'node:timers/promises';

export interface Yielding {
  readonly database: string;
  /** Ends the connection. The next statement opens another, which waits for the copy. */
  disconnect(): void;
}

const pollMs = 500;
const templatesQuery = `SELECT datname FROM pg_locks JOIN pg_database d ON d.oid = objid
  WHERE locktype = 'object' AND classid = 'pg_database'::regclass AND mode = 'ShareLock'`;

/** Returns the function that ends the watch. @param run on a connection of its own, which is among `connections` */
export function yieldTemplates(
  run: (statement: string) => Promise<readonly (readonly unknown[])[]>,
  connections: readonly Yielding[],
): () => void {
  let isOver = false;
  async function watch(): Promise<void> {
    while (!isOver) {
      // If the server is down, the other connections report it.
      const templates = (await run(templatesQuery).catch(() => [])).flat();
      for (const { database, disconnect } of connections) if (templates.includes(database)) disconnect();
      await pause(pollMs, undefined, { ref: false });
    }
  }
  void watch();
  return () => {
    isOver = true;
  };
}
