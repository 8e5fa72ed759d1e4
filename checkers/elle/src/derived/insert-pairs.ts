// Adya's G2 test (jepsen.tests.adya). Two transactions per key each query by a predicate, and insert a row if they find
// none. If both commit, they form a cycle of two predicate anti-dependencies, regardless of when they ran.
import type { Anomaly, Key, Step, Transaction, Value } from '../types.ts';
import { type DerivedResult, resultOf } from './result.ts';

/** `['insert', key, row]`: the transaction inserted `row` after its predicate read on `key` matched nothing. */
export type InsertOp = readonly ['insert', Key, Value];

/**
 * Checks that at most one insert per key committed, and reports `G2` otherwise. Ignores transactions of unknown
 * outcome.
 */
export function checkInsertPairs(
  transactions: readonly Transaction<InsertOp>[],
  { most: limit }: { readonly most?: number | undefined } = {},
): DerivedResult {
  const inserted = new Map<Key, { readonly transaction: number; readonly row: Value }>();
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const [transaction, { type, ops }] of transactions.entries()) {
    if (type !== 'ok') continue;
    checked += 1;
    for (const [, key, row] of ops) {
      const first = inserted.get(key);
      if (first === undefined) inserted.set(key, { transaction, row });
      else if (first.transaction !== transaction) anomalies.push(pair(key, first, { transaction, row }));
    }
  }
  return resultOf(anomalies, checked, limit);
}

interface Insert {
  readonly transaction: number;
  readonly row: Value;
}

function pair(key: Key, a: Insert, b: Insert): Anomaly {
  const missed = (from: Insert, to: Insert): Step => ({
    from: from.transaction,
    to: to.transaction,
    type: 'rw',
    key,
    value: null,
    next: to.row,
    because: `T${from.transaction} found no row for ${key}, so it read before T${to.transaction} inserted ${to.row}`,
  });
  return {
    type: 'G2',
    transactions: [a.transaction, b.transaction],
    cycle: [missed(a, b), missed(b, a)],
    key,
    message: `T${a.transaction} inserted ${a.row} and T${b.transaction} inserted ${b.row} for ${key}, although each first found no row`,
  };
}
