/** Where the effects of requests can be seen: a database or a stub. */

import type { Json } from '../../core/model/types.ts';
import type { Store } from '../stores/find.ts';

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
  /** The changes that were committed since the last call. The first call gives existing rows, as far as they are read. */
  drain(): Promise<readonly Change[]>;
  /** Whether a connection waits for a lock. */
  isBlocked?(): Promise<boolean>;
}

/** @param opened receives a function that closes each connection, also if observing fails later */
export type Observe = (store: Store, address: string, opened: (close: () => void) => void) => Promise<Source>;

/** Presents several sources of one server as one. */
export const joined = (sources: readonly Source[]): Source => ({
  method: [...new Set(sources.map(({ method }) => method))].join(' and '),
  altered: [...new Set(sources.flatMap(({ altered = [] }) => altered))],
  get unseen() {
    return sources.flatMap(({ unseen = [] }) => unseen);
  },
  drain: async () => (await Promise.all(sources.map((source) => source.drain()))).flat(),
});
