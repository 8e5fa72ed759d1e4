// Translates lists to registers: an append is a write, and a read returns the last element. That would lose the version
// order that the longest read of each list reveals, so the order is returned separately.
import type { AppendOp, Key, RegisterOp, Transaction, Value } from '../types.ts';
import type { KnownOrder } from './problem.ts';

type Appends = readonly Transaction<AppendOp>[];

export function listsAsRegisters(transactions: Appends): {
  readonly registers: readonly Transaction<RegisterOp>[];
  readonly order: KnownOrder;
} {
  const longest = new Map<Key, readonly Value[]>();
  for (const { type, ops } of transactions) {
    if (type !== 'ok') continue;
    for (const op of ops) {
      if (op[0] === 'r' && (op[2]?.length ?? 0) > (longest.get(op[1])?.length ?? -1)) longest.set(op[1], op[2] ?? []);
    }
  }
  const seen = new Map([...longest].map(([key, values]) => [key, new Set(values)]));
  const registers = transactions.map((transaction): Transaction<RegisterOp> => {
    const { type, ops } = transaction;
    const isSeen = type === 'info' && ops.some((op) => op[0] === 'append' && seen.get(op[1])?.has(op[2]));
    // It committed, but the client never learned that. Its reads are unknown, and it precedes nothing in real time.
    if (isSeen) return { ...transaction, type: 'ok', return: undefined, ops: ops.flatMap(writeOf) };
    return { ...transaction, ops: ops.flatMap((op) => (op[0] === 'r' ? [readOf(op)] : writeOf(op))) };
  });
  return { registers, order: inVersions(longest, transactions) };
}

/** Only a transaction's last append to a list counts as a version. */
function inVersions(lists: KnownOrder, transactions: Appends): KnownOrder {
  const versions = new Map<Key, Map<Value, Value>>();
  for (const { ops } of transactions) {
    const last = new Map<Key, Value>();
    for (const [f, key, value] of ops.toReversed()) {
      if (f !== 'append') continue;
      if (!last.has(key)) last.set(key, value);
      const known = versions.get(key) ?? new Map<Value, Value>();
      versions.set(key, known.set(value, last.get(key) ?? value));
    }
  }
  return new Map(
    [...lists].map(([key, values]) => [
      key,
      [...new Set(values.map((value) => versions.get(key)?.get(value) ?? value))],
    ]),
  );
}

const writeOf = (op: AppendOp): RegisterOp[] => (op[0] === 'append' ? [['w', op[1], op[2]]] : []);

const readOf = ([, key, list]: AppendOp & readonly ['r', ...unknown[]]): RegisterOp => ['r', key, list?.at(-1) ?? null];
