/**
 * Appends a synthetic transaction that reads the final state of every list. Elements that were never read are ordered by the
 * completion times of their appends.
 *
 * That order is a guess, so an anomaly in the result proves nothing. But a result without anomalies proves the level.
 */
import type { AppendOp, Key, Transaction, Value } from 'pitchpole/elle-ts';

export function withLastReader(transactions: readonly Transaction<AppendOp>[]): readonly Transaction<AppendOp>[] {
  const lists = new Map<Key, readonly Value[]>();
  let end = 0;
  for (const { type, ops, call, return: returned = call } of transactions) {
    end = Math.max(end, call, returned);
    for (const [f, key, list] of ops) {
      const known = lists.get(key) ?? [];
      const seen = type === 'ok' && f === 'r' && list !== null && list.length > known.length ? list : known;
      lists.set(key, seen);
    }
  }
  const seen = new Map([...lists].map(([key, list]) => [key, new Set(list)]));
  const whole = new Map([...lists].map(([key, list]) => [key, [...list]]));
  const isSeen = ({ ops }: Transaction<AppendOp>): boolean =>
    ops.some(([f, key, value]) => f === 'append' && seen.get(key)?.has(value) === true);
  const committed = transactions.filter((txn) => txn.type === 'ok' || (txn.type === 'info' && isSeen(txn)));
  for (const { ops } of committed.toSorted((a, b) => (a.return ?? a.call) - (b.return ?? b.call))) {
    for (const [f, key, value] of ops) if (f === 'append' && !seen.get(key)?.has(value)) whole.get(key)?.push(value);
  }
  const ops = [...whole].map(([key, list]): AppendOp => ['r', key, list]);
  return [...transactions, { process: 'the last reader', type: 'ok', ops, call: end + 1, return: end + 2 }];
}
