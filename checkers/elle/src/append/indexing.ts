// Indexes a list-append history in typed arrays: keys become numbers, and each append can be found by key and value.
// `internal` anomalies are detected here too, because only this pass walks each transaction's operations in order.
import { int32s, uint8s } from '../arrays.ts';
import { keyNumbers, valueTable } from '../interning.ts';
import type { AppendOp, Key, Transaction, Value } from '../types.ts';

type Appends = readonly Transaction<AppendOp>[];

export interface AppendIndex {
  readonly keys: readonly Key[];
  /** By transaction: its outcome as a byte, which keeps large histories cache-friendly. */
  readonly outcome: Uint8Array;
  /** By transaction: 1 if it appended anything. */
  readonly writes: Uint8Array;
  /** Parallel arrays, by append. `intermediate` is 1 if the transaction appended to the same key again. */
  readonly appends: {
    readonly count: number;
    readonly transaction: Int32Array;
    readonly key: Int32Array;
    readonly value: readonly Value[];
    readonly intermediate: Uint8Array;
    /** The transaction's latest earlier read of the same key, or -1. */
    readonly readBefore: Int32Array;
  };
  /** The reads of `ok` transactions. */
  readonly reads: {
    readonly count: number;
    readonly transaction: Int32Array;
    readonly key: Int32Array;
    readonly list: readonly (readonly Value[])[];
    /** The length of the list, so that most checks need not load the list. */
    readonly length: Int32Array;
    /** 1 if this was the transaction's first operation on the key, and it appended to the key afterwards. */
    readonly updates: Uint8Array;
  };
  /** The append of `value` to the key, or -1. */
  find(key: number, value: Value): number;
  /** Reads that contradict earlier operations of their own transaction, at most one per transaction. */
  readonly internal: readonly { transaction: number; op: number }[];
  readonly microOperations: number;
  readonly committed: number;
}

export const failed = 0;
export const unknownOutcome = 1;
export const ok = 2;

/** Returns the index, or the reason why the history cannot be checked (such as Elle's `duplicate-appends`). */
export function indexAppends(transactions: Appends): AppendIndex | string {
  const { appendCount, readCount } = countOps(transactions);
  const keys: Key[] = [];
  const outcome = uint8s(transactions.length);
  const writes = uint8s(transactions.length);
  const numbers = keyNumbers();
  const table = valueTable(appendCount);
  const appends = {
    count: 0,
    transaction: int32s(appendCount),
    key: int32s(appendCount),
    value: new Array<Value>(appendCount),
    intermediate: uint8s(appendCount),
    readBefore: int32s(appendCount),
  };
  const reads = {
    count: 0,
    transaction: int32s(readCount),
    key: int32s(readCount),
    list: new Array<readonly Value[]>(readCount),
    length: int32s(readCount),
    updates: uint8s(readCount),
  };
  const internal: { transaction: number; op: number }[] = [];
  // By key: the last transaction that touched it, and that transaction's latest operation, latest append, latest read
  // and initial read of the key.
  const touched: number[] = [];
  const latest: number[] = [];
  const appended: number[] = [];
  const lastRead: number[] = [];
  const firstRead: number[] = [];
  // By operation of the current transaction: the previous operation on the same key.
  const previous: number[] = [];
  let microOperations = 0;
  let committed = 0;

  for (let t = 0; t < transactions.length; t++) {
    const { type, ops } = transactions[t]!;
    outcome[t] = type === 'ok' ? ok : type === 'fail' ? failed : unknownOutcome;
    if (type === 'ok') {
      committed++;
      microOperations += ops.length;
    }
    let contradicted = false;
    for (let i = 0; i < ops.length; i++) {
      const op = ops[i]!;
      const kind = op[0];
      if (kind !== 'append' && kind !== 'r') {
        return `transaction ${t} contains the micro-operation ${JSON.stringify(op)}, which is neither an append nor a read`;
      }
      const key = numbers(op[1]);
      if (key === keys.length) {
        keys.push(op[1]);
        touched.push(-1);
        latest.push(-1);
        appended.push(-1);
        lastRead.push(-1);
        firstRead.push(-1);
      }
      const again = touched[key] === t;
      if (!again) {
        touched[key] = t;
        appended[key] = -1;
        lastRead[key] = -1;
        firstRead[key] = -1;
      }
      previous[i] = again ? latest[key]! : -1;
      latest[key] = i;
      if (kind === 'append') {
        const value = op[2];
        const a = appends.count;
        const same = table.add(key, value, a);
        if (same >= 0) {
          return `${JSON.stringify(value)} was appended to ${JSON.stringify(op[1])} by transaction ${appends.transaction[same]} and again by transaction ${t}: appends must be unique`;
        }
        appends.count++;
        appends.transaction[a] = t;
        writes[t] = 1;
        appends.key[a] = key;
        appends.value[a] = value;
        if (appended[key]! >= 0) appends.intermediate[appended[key]!] = 1;
        else if (firstRead[key]! >= 0) reads.updates[firstRead[key]!] = 1;
        appends.readBefore[a] = lastRead[key]!;
        appended[key] = a;
      } else if (type === 'ok') {
        // Jepsen's clients write nil for the empty list.
        const list = (op[2] ?? empty) as readonly Value[];
        const r = reads.count++;
        reads.transaction[r] = t;
        reads.key[r] = key;
        reads.list[r] = list;
        reads.length[r] = list.length;
        if (again && !contradicted && contradicts(ops, i, previous, list)) {
          contradicted = true;
          internal.push({ transaction: t, op: i });
        }
        lastRead[key] = r;
        if (!again) firstRead[key] = r;
      }
    }
  }
  return { keys, outcome, writes, appends, reads, find: table.find, internal, microOperations, committed };
}

function countOps(transactions: Appends): { appendCount: number; readCount: number } {
  let appendCount = 0;
  let readCount = 0;
  for (let t = 0; t < transactions.length; t++) {
    const { ops } = transactions[t]!;
    for (let i = 0; i < ops.length; i++) {
      if (ops[i]![0] === 'append') appendCount++;
      else readCount++;
    }
  }
  return { appendCount, readCount };
}

const empty: readonly Value[] = [];

/** Whether read `i` differs from the transaction's previous read of the key followed by its own later appends. */
function contradicts(
  ops: readonly AppendOp[],
  i: number,
  previous: readonly number[],
  list: readonly Value[],
): boolean {
  let end = list.length;
  let p = previous[i]!;
  for (; p >= 0 && ops[p]![0] === 'append'; p = previous[p]!) {
    if (end === 0 || list[--end] !== ops[p]![2]) return true;
  }
  if (p < 0) return false;
  const base = (ops[p]![2] ?? empty) as readonly Value[];
  if (base.length !== end) return true;
  for (let at = 0; at < end; at++) if (base[at] !== list[at]) return true;
  return false;
}
