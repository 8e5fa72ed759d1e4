// Causal reverse (jepsen.tests.causal-reverse): a read observes one write but misses another that completed before the
// first began. Only the latest call among the observed writes matters, so each read takes one pass over the
// acknowledged writes.
import type { Anomaly, AppendOp, Key, Transaction, Value } from '../types.ts';
import { type DerivedResult, resultOf, undecidable } from './result.ts';

interface Write {
  readonly transaction: number;
  readonly value: Value;
  readonly call: number;
}

/**
 * Checks a history of blind inserts (`append`) and reads for causal reverse, separately for each key. The order within
 * a read is ignored. Reports at most one missing write per read. The verdict is `unknown` if an element is inserted
 * twice.
 */
export function checkCausalReverse(
  transactions: readonly Transaction<AppendOp>[],
  { most: limit }: { readonly most?: number | undefined } = {},
): DerivedResult {
  const writes = new Map<Key, Map<Value, Write>>();
  const acknowledged = new Map<Key, (Write & { readonly return: number })[]>();
  for (const [transaction, { type, ops, call, return: returned }] of transactions.entries()) {
    for (const op of ops) {
      if (op[0] !== 'append') continue;
      const [, key, value] = op;
      const known = writes.get(key) ?? new Map<Value, Write>();
      if (known.has(value)) return undecidable(`${value} was added to ${key} more than once`);
      writes.set(key, known.set(value, { transaction, value, call }));
      if (type !== 'ok' || returned === undefined) continue;
      const done = { transaction, value, call, return: returned };
      const list = acknowledged.get(key);
      if (list) list.push(done);
      else acknowledged.set(key, [done]);
    }
  }
  for (const list of acknowledged.values()) list.sort((a, b) => a.return - b.return || a.transaction - b.transaction);

  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const [reader, { type, ops }] of transactions.entries()) {
    if (type !== 'ok') continue;
    for (const op of ops) {
      if (op[0] !== 'r' || op[2] === null) continue;
      checked += 1;
      const [, key, elements] = op;
      const seen = new Set(elements);
      const latest = latestOf(elements, writes.get(key));
      const missing = latest && firstUnseen(acknowledged.get(key) ?? [], seen, latest.call);
      if (missing) anomalies.push(reversal(reader, key, missing, latest));
    }
  }
  return resultOf(anomalies, checked, limit);
}

/** Among the observed elements, the one whose insert began last. */
function latestOf(elements: readonly Value[], writes: ReadonlyMap<Value, Write> | undefined): Write | undefined {
  let latest: Write | undefined;
  for (const element of elements) {
    const write = writes?.get(element);
    if (write && (latest === undefined || write.call > latest.call)) latest = write;
  }
  return latest;
}

function firstUnseen(
  acknowledged: readonly (Write & { readonly return: number })[],
  seen: ReadonlySet<Value>,
  before: number,
): Write | undefined {
  for (const write of acknowledged) {
    if (write.return >= before) return undefined;
    if (!seen.has(write.value)) return write;
  }
  return undefined;
}

function reversal(reader: number, key: Key, missing: Write, seen: Write): Anomaly {
  const message = `T${reader} read ${seen.value} in ${key} but not ${missing.value}, although the write of ${missing.value} completed before the write of ${seen.value} began`;
  // The reader may itself be the later writer. The resulting self-edge is dropped below.
  const cycle = [
    {
      from: reader,
      to: missing.transaction,
      type: 'rw',
      key,
      next: missing.value,
      because: `T${reader} read ${key} without ${missing.value}, which T${missing.transaction} added`,
    },
    {
      from: missing.transaction,
      to: seen.transaction,
      type: 'realtime',
      because: `T${missing.transaction} completed before T${seen.transaction} began`,
    },
    {
      from: seen.transaction,
      to: reader,
      type: 'wr',
      key,
      value: seen.value,
      next: seen.value,
      because: `T${reader} read ${seen.value} in ${key}, which T${seen.transaction} added`,
    },
  ] as const;
  const steps = cycle.filter(({ from, to }) => from !== to);
  return { type: 'causal-reverse', transactions: steps.map(({ from }) => from), cycle: steps, message };
}
