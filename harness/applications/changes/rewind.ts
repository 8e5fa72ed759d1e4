/** Puts stores, stubs and files back to an earlier or later state. `rewinding/` has the means for each kind. */
import type { Source } from './source.ts';

export interface RewindOptions {
  /** Sequences and `AUTO_INCREMENT`: as at the mark, about 1,000 higher if they have ever moved, or never lowered. */
  readonly counters: 'marked' | 'ahead' | 'kept';
  /** Replaces texts in the rows and keys that were written since the first mark. */
  readonly renames?: ReadonlyMap<string, string>;
}

/** The message is a clause in lower case. It never has a value of a row. */
export class NotRewound extends Error {}

/** Another connection holds a lock, perhaps in a transaction that the application keeps open. */
export class BlockedByLock extends NotRewound {}

export type Restore = (options: RewindOptions) => Promise<void>;

/** A state of everything, for `Observer.rewind`. Its rows are in closures, so it cannot be printed or stored. */
export interface Mark {
  readonly restores: readonly Restore[];
}

export interface Rewinder {
  /** Returns the function that brings the present state back. */
  mark(): Promise<Restore>;
  /** What it leaves as it is, and why. */
  unrewound(): readonly string[];
  /** Whether a file may have changed since the last mark or rewind. */
  hasChangedFiles?(): Promise<boolean>;
  /** The columns that are filled from a sequence, also in the tables that a suite has created. */
  sequences?(): readonly string[];
  /** Takes the place of the store's source, if the rewinder learns of all changes anyway. */
  readonly source?: Source;
}

/** For a part that rewinds leave alone. */
export const leaving = (...unrewound: readonly string[]): Rewinder => ({
  mark: async () => async () => {},
  unrewound: () => unrewound,
});

/** Of PostgreSQL, MySQL and MongoDB. */
const deniedCode = /^42501$|ACCESS_DENIED|^Unauthorized$|NEED_SUPER/;

/** A server's message may quote a row, so only its code is passed on. */
export function reasonOf(error: unknown): string {
  if (error instanceof NotRewound) return error.message;
  const { code, codeName = code, name } = Object(error);
  if (isLockTimeout(error)) return 'another connection holds a lock';
  if (deniedCode.test(codeName)) return 'its user lacks a right';
  if (code === 'TOO_MANY_FILES') return 'there are too many';
  if (code === 'NOT_OWNED') return 'it is not a container of this run';
  if (code === 'NOT_RUNNING') return 'it is down';
  return `it failed with ${codeName ?? name}`;
}

/** Of PostgreSQL, MySQL and MongoDB. */
const lockTimeoutCodes = ['55P03', 'ER_LOCK_WAIT_TIMEOUT', 50];

export const isLockTimeout = (error: unknown): boolean => lockTimeoutCodes.includes(Object(error).code);
