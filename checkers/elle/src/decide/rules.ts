// Expresses each isolation level as rules about moments: when a transaction reads, when its writes become visible, and
// what must precede what. Checking any level then means ordering the moments. For registers, `repeatable-read` equals
// `serializable`, because they differ only on predicates.
import { canonical, friendly } from '../consistency/models.ts';

export interface Rules {
  /**
   * `one`: a transaction is atomic. `two`: it reads at one moment and writes at a later one. `steps`: each
   * micro-operation has its own moment, followed by the commit.
   */
  readonly moments: 'one' | 'two' | 'steps';
  /** Whether two transactions that write the same key must not overlap. */
  readonly apart?: boolean;
  /**
   * Which reads must precede the next write of their key (anti-dependencies): all, those of writing transactions, or
   * none.
   */
  readonly missed: 'all' | 'writers' | 'none';
  /**
   * Which reads must return the latest write that precedes them: all, those whose transaction writes the same key, or
   * none.
   */
  readonly newest: 'all' | 'rewritten' | 'none';
  /** The client-observed order to respect: none, session order, or both session and real-time order. */
  readonly order: 'none' | 'session' | 'time';
}

const serial = { moments: 'one', missed: 'all', newest: 'all' } as const;
// Cerone & Gotsman 2016, theorem 4.1. With two moments, their `(SO ∪ WR ∪ WW) ; RW?` becomes a plain graph.
const snapshots = { moments: 'two', apart: true, missed: 'all', newest: 'all' } as const;
const seen = { moments: 'one', missed: 'none', newest: 'none' } as const;

const byLevel: Readonly<Record<string, Rules>> = {
  'strict-serializable': { ...serial, order: 'time' },
  'strong-session-serializable': { ...serial, order: 'session' },
  serializable: { ...serial, order: 'none' },
  'repeatable-read': { ...serial, order: 'none' },
  // Adya 1999, §4.3.3: each read-only transaction observes a serial order of the writers, but not necessarily the same
  // one.
  'update-serializable': { ...serial, missed: 'writers', order: 'none' },
  'strong-snapshot-isolation': { ...snapshots, order: 'time' },
  'strong-session-snapshot-isolation': { ...snapshots, order: 'session' },
  'snapshot-isolation': { ...snapshots, order: 'none' },
  // The same without "first committer wins" (Cerone, Bernardi & Gotsman 2015).
  prefix: { ...snapshots, apart: false, order: 'none' },
  // No cycle with exactly one anti-dependency (Adya's G-single).
  'parallel-snapshot-isolation': { ...seen, newest: 'all', order: 'none' },
  'consistent-view': { ...seen, newest: 'all', order: 'none' },
  // Differs from consistent view only in server-side start times, which clients cannot observe.
  'forward-consistent-view': { ...seen, newest: 'all', order: 'none' },
  // Adya 1999, §4.2.2: the same, but a read is constrained only by the earlier steps of its transaction.
  'monotonic-view': { ...seen, moments: 'steps', newest: 'all', order: 'none' },
  'cursor-stability': { ...seen, newest: 'rewritten', order: 'none' },
  'strong-read-committed': { ...seen, order: 'time' },
  'strong-session-read-committed': { ...seen, order: 'session' },
  'read-committed': { ...seen, order: 'none' },
};

/** The rules for a level, given by any of its names, or `undefined` if such rules cannot express it. */
export const rulesOf = (level: string): Rules | undefined => byLevel[friendly(canonical(level))];
