/** Where the effects of requests can be seen: a database or a stub. */

import type { Json } from '../../core/model/types.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { connect, type StoreConnection } from '../../service/stores/drivers.ts';
import type { Store } from '../../service/stores/find.ts';
import { isLockTimeout } from './rewind.ts';

/** A row, document, key or request that has appeared or gone. An update is one of each. */
export interface Change {
  readonly table: string;
  readonly row: Json;
  readonly isNew: boolean;
}

export interface Source {
  /** How it is observed, such as `logical decoding`. */
  readonly method: string;
  /** What had to be changed in the run's copy of the store. */
  readonly altered?: readonly string[];
  /** What it cannot see, such as "the table `events`, which has more than 20,000 rows". */
  readonly unseen?: readonly string[];
  /** The tables from which `TRUNCATE` has removed rows. Those are unseen too, but a rewind brings them back. */
  readonly truncated?: readonly string[];
  /** The columns that its catalog fills from a sequence. */
  readonly sequences?: readonly string[];
  /** The changes that were committed since the last call. The first call gives existing rows, as far as they are read. */
  drain(): Promise<readonly Change[]>;
  /** Whether a connection waits for a lock. */
  isBlocked?(): Promise<boolean>;
}

/** @param opened receives a function that closes each connection, also if observing fails later */
export type Observe = (store: Store, address: string, opened: (close: () => void) => void) => Promise<Source>;

/** Presents several sources of one server as one. */
export const joined = (sources: readonly Source[]): Source => ({
  method: [...new Set(sources.map(({ method }) => method))].filter(Boolean).join(' and '),
  altered: [...new Set(sources.flatMap(({ altered = [] }) => altered))],
  sequences: sources.flatMap(({ sequences = [] }) => sequences),
  get unseen() {
    return sources.flatMap(({ unseen = [] }) => unseen);
  },
  get truncated() {
    return sources.flatMap(({ truncated = [] }) => truncated);
  },
  drain: async () => {
    // One after the other, because two sources may share a connection.
    const changes: (readonly Change[])[] = [];
    for (const source of sources) changes.push(await source.drain());
    return changes.flat();
  },
});

/** A store does not answer its observer, or the application is gone, so nothing more can be compared. */
export class Unobservable extends Error {}

/** How long an observer waits for a table that another connection has locked. */
export const lockWaitSeconds = 5;

/**
 * A server may close a connection that is idle. A query that fails is sent once more, on a new one.
 *
 * @param restore a statement that gives a new connection the settings of the old one
 */
export function reconnecting(
  store: Store,
  address: string,
  restore?: string,
): StoreConnection & { disconnect(): void } {
  let current = connect(store, address);
  let isClosed = false;
  return {
    query: (text, values) =>
      current.query(text, values).catch(async (error: unknown) => {
        // A new connection would lose the settings, and in PostgreSQL the slot.
        const onlyStatementFailed = Object(error).severity === 'ERROR' || isLockTimeout(error);
        if (isClosed || onlyStatementFailed) throw error;
        current.close();
        current = connect(store, address);
        if (restore !== undefined) await current.query(restore, []);
        return current.query(text, values);
      }),
    disconnect: () => current.close(),
    close() {
      isClosed = true;
      current.close();
    },
  };
}

export function unobservable(error: unknown): never {
  throw new Unobservable(`a store could no longer be observed (${errorMessage(error)}): see its log in the report`, {
    cause: error,
  });
}
