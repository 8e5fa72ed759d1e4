/**
 * Finds the reads of a transaction that was never acknowledged, and that the service later dropped. A former primary may serve those
 * until it is rewound. Elle takes such a transaction for committed, and so reports several anomalies that suggest a lost write.
 */

import type { AppendOp, Transaction } from 'pitchpole/elle-ts';

type Read = Extract<AppendOp, readonly ['r', ...unknown[]]>;
type Scalar = string | number;

/** The transactions are given by their position. */
export interface DirtyRead {
  readonly writer: number;
  readonly reader: number;
  /** The last to read that key. */
  readonly lastReader: number;
  readonly key: Scalar;
  readonly value: Scalar;
}

const idOf = (key: Scalar, value: Scalar): string => JSON.stringify([key, value]);
const isRead = (op: AppendOp): op is Read => op[0] === 'r';

/** One for each dropped transaction. The last read must have another value in its place, because a shorter list may only be stale. */
export function dirtyReadsIn(transactions: readonly Transaction<AppendOp>[]): DirtyRead[] {
  const unacknowledged = new Map<string, number>();
  const reads: { readonly reader: number; readonly key: Scalar; readonly list: readonly Scalar[] }[] = [];
  for (const [position, { type, ops }] of transactions.entries()) {
    for (const op of ops) {
      if (isRead(op) && type === 'ok') reads.push({ reader: position, key: op[1], list: op[2] ?? [] });
      else if (!isRead(op) && type === 'info') unacknowledged.set(idOf(op[1], op[2]), position);
    }
  }
  const lastReads = new Map(reads.map((read) => [read.key, read]));
  const found = new Map<number, DirtyRead>();
  for (const { reader, key, list } of reads) {
    const last = lastReads.get(key);
    const fork = list.findIndex((value, index) => value !== last?.list[index]);
    if (last === undefined || fork < 0 || fork >= last.list.length) continue;
    for (const value of list.slice(fork).filter((one) => !last.list.includes(one))) {
      const writer = unacknowledged.get(idOf(key, value));
      if (writer !== undefined && !found.has(writer))
        found.set(writer, { writer, reader, lastReader: last.reader, key, value });
    }
  }
  return [...found.values()];
}

/** The same transactions without the reads that saw a dropped one, so that any other anomaly still shows. */
export function withoutDirtyReads(
  transactions: readonly Transaction<AppendOp>[],
  dirtyReads: readonly DirtyRead[],
): Transaction<AppendOp>[] {
  const appends = dirtyReads.flatMap(({ writer }) => transactions[writer]?.ops ?? []);
  const dropped = new Set(appends.flatMap((op) => (isRead(op) ? [] : idOf(op[1], op[2]))));
  const isDirty = (op: AppendOp): boolean =>
    isRead(op) && (op[2] ?? []).some((value) => dropped.has(idOf(op[1], value)));
  return transactions.map((transaction) => ({ ...transaction, ops: transaction.ops.filter((op) => !isDirty(op)) }));
}
