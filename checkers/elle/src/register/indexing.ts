// Indexes a register history in typed arrays. A version is a key with a value, or a key's initial state. Dependencies
// use only external reads and final writes: a transaction's read of a key before it writes that key, and its last write
// of it.
import { failed, ok, unknownOutcome } from '../append/indexing.ts';
import { keyNumbers, valueTable } from '../interning.ts';
import type { Key, RegisterOp, Transaction, Value } from '../types.ts';

export interface RegisterIndex {
  readonly keys: readonly Key[];
  readonly outcome: Uint8Array;
  /** By transaction: 1 if it wrote anything. */
  readonly writes: Uint8Array;
  /** By transaction: 1 if it is `ok`, or if its outcome is unknown and one of its writes was read. */
  readonly committed: Uint8Array;
  /** Parallel arrays, by version. A null `value` is the initial state. `writer` is a transaction, or -1. */
  readonly versions: {
    readonly key: readonly number[];
    readonly value: readonly (Value | null)[];
    readonly writer: readonly number[];
    /** 1 if the writing transaction overwrote the value. */
    readonly intermediate: Uint8Array;
  };
  /** By key: the version of its initial state. */
  readonly initial: readonly number[];
  /**
   * One entry per transaction and key, sorted by transaction: the versions of the external read and of the final write,
   * or -1. The entries of transaction t begin at `start[t]`.
   */
  readonly accesses: {
    readonly count: number;
    readonly start: Int32Array;
    readonly transaction: Int32Array;
    readonly key: Int32Array;
    readonly read: Int32Array;
    readonly write: Int32Array;
  };
  /** All reads of `ok` transactions, including reads of their own writes. */
  readonly reads: { readonly count: number; readonly transaction: Int32Array; readonly version: Int32Array };
  readonly internal: readonly { transaction: number; op: number }[];
  readonly microOperations: number;
  readonly committedCount: number;
}

/** Numbers the keys and the written versions, or returns the reason why the history cannot be checked. */
function indexWrites(transactions: readonly Transaction<RegisterOp>[], initialValue: Value | null, total: number) {
  const keys: Key[] = [];
  const numbers = keyNumbers();
  const table = valueTable(2 * total);
  const key: number[] = [];
  const value: (Value | null)[] = [];
  const writer: number[] = [];
  const initial: number[] = [];
  const outcome = new Uint8Array(transactions.length);
  const writes = new Uint8Array(transactions.length);
  const addVersion = (k: number, v: Value | null, t: number): number => {
    key.push(k);
    value.push(v);
    return writer.push(t) - 1;
  };
  const keyOf = (name: Key): number => {
    const k = numbers(name);
    if (k === keys.length) {
      keys.push(name);
      initial.push(addVersion(k, null, -1));
    }
    return k;
  };

  for (let t = 0; t < transactions.length; t++) {
    const { type, ops } = transactions[t]!;
    outcome[t] = type === 'ok' ? ok : type === 'fail' ? failed : unknownOutcome;
    for (const op of ops) {
      if (op[0] === 'r') continue;
      if (op[0] !== 'w') {
        return `transaction ${t} contains the micro-operation ${JSON.stringify(op)}, which is neither a write nor a read`;
      }
      const k = keyOf(op[1]);
      if (op[2] === initialValue) {
        return `${JSON.stringify(op[2])} was written to ${JSON.stringify(op[1])} by transaction ${t}, but is also its initial value: writes must be unique`;
      }
      const same = table.add(k, op[2], writer.length);
      if (same >= 0) {
        return `${JSON.stringify(op[2])} was written to ${JSON.stringify(op[1])} by transaction ${writer[same]} and again by transaction ${t}: writes must be unique`;
      }
      addVersion(k, op[2], t);
      writes[t] = 1;
    }
  }
  return { keys, table, key, value, writer, initial, outcome, writes, addVersion, keyOf };
}

/**
 * Returns the index, or the reason why the history cannot be checked: a duplicate write or an unknown micro-operation.
 */
export function indexRegisters(
  transactions: readonly Transaction<RegisterOp>[],
  initialValue: Value | null,
): RegisterIndex | string {
  const total = transactions.reduce((sum, { ops }) => sum + ops.length, 0);
  // Index the writes first, because a read may be listed before the write that it observes.
  const written = indexWrites(transactions, initialValue, total);
  if (typeof written === 'string') return written;
  const { keys, table, key, value, writer, initial, outcome, writes, addVersion, keyOf } = written;
  const committed = outcome.map((status) => (status === ok ? 1 : 0));
  const intermediate = new Uint8Array(writer.length + total);
  const accesses = {
    count: 0,
    start: new Int32Array(transactions.length + 1),
    transaction: new Int32Array(total),
    key: new Int32Array(total),
    read: new Int32Array(total).fill(-1),
    write: new Int32Array(total).fill(-1),
  };
  const reads = { count: 0, transaction: new Int32Array(total), version: new Int32Array(total) };
  const internal: { transaction: number; op: number }[] = [];
  // By key: the current transaction's access, and the version that its next read must return.
  const accessOf: number[] = [];
  const current: number[] = [];
  let microOperations = 0;
  let committedCount = 0;
  for (let t = 0; t < transactions.length; t++) {
    const { ops } = transactions[t]!;
    const isOk = outcome[t] === ok;
    if (isOk) {
      committedCount++;
      microOperations += ops.length;
    }
    accesses.start[t] = accesses.count;
    let contradicted = false;
    for (let i = 0; i < ops.length; i++) {
      const op = ops[i]!;
      if (op[0] === 'r' && !isOk) continue;
      const k = keyOf(op[1]);
      let version: number;
      if (op[2] === null || op[2] === undefined || (op[0] === 'r' && op[2] === initialValue)) version = initial[k]!;
      else {
        version = table.find(k, op[2]);
        if (version < 0) {
          version = addVersion(k, op[2], -1);
          table.add(k, op[2], version);
        }
      }
      const known = accessOf[k];
      const again = known !== undefined && known >= accesses.start[t]!;
      const access = again ? known : accesses.count++;
      accessOf[k] = access;
      accesses.transaction[access] = t;
      accesses.key[access] = k;
      if (op[0] === 'w') {
        const before = accesses.write[access]!;
        if (before >= 0) intermediate[before] = 1;
        accesses.write[access] = version;
      } else {
        reads.transaction[reads.count] = t;
        reads.version[reads.count++] = version;
        const author = writer[version]!;
        if (author >= 0 && author !== t && outcome[author] === unknownOutcome) committed[author] = 1;
        if (!again) accesses.read[access] = version;
        else if (current[k] !== version && !contradicted) {
          contradicted = true;
          internal.push({ transaction: t, op: i });
        }
      }
      current[k] = version;
    }
  }
  accesses.start[transactions.length] = accesses.count;
  return {
    keys,
    outcome,
    writes,
    committed,
    versions: { key, value, writer, intermediate },
    initial,
    accesses,
    reads,
    internal,
    microOperations,
    committedCount,
  };
}
