// Indexes a register history for the weak levels: the committed transactions, their sessions, and the writer of each
// read. It also detects aborted, intermediate, future and garbage reads. A transaction of unknown outcome follows the
// earlier ones of its session but precedes none, because it may still have been running.
import type { Anomaly, Key, RegisterOp, Transaction, Value } from '../types.ts';

/** Nodes are the committed transactions. The `…Start` arrays are compressed row offsets, with one row per node. */
export interface WeakHistory {
  readonly size: number;
  /** By node: the index of its transaction. */
  readonly transaction: Int32Array;
  /** Chains of nodes in session order. `chain` and `place` locate each node in them. */
  readonly chains: readonly (readonly number[])[];
  readonly chain: Int32Array;
  readonly place: Int32Array;
  /** By node: its predecessor in its session, or `initial`. */
  readonly before: Int32Array;
  readonly keys: readonly Key[];
  /** The keys that each node wrote, ascending. */
  readonly writeStart: Int32Array;
  readonly writeKey: Int32Array;
  /** Each node's external reads, in order: the key, and the writing node or `initial`. */
  readonly readStart: Int32Array;
  readonly readKey: Int32Array;
  readonly readFrom: Int32Array;
  readonly anomalies: readonly Anomaly[];
  /** The last value that a node wrote to a key. */
  finalValue(node: number, key: number): Value | null;
}

/** A sentinel for the initial state. */
export const initial = -1;

/** Returns the index, or the reason why the history cannot be checked. */
export function indexWeakHistory(transactions: readonly Transaction<RegisterOp>[]): WeakHistory | string {
  const table = tabulate(transactions);
  if (typeof table === 'string') return table;
  const reads = readsOf(transactions, table);
  const nodes = Array.from(reads.committed.keys()).filter((index) => reads.committed[index] === 1);
  const { keys } = table;
  return {
    size: nodes.length,
    transaction: Int32Array.from(nodes),
    ...chainsOf(transactions, nodes),
    ...rowsOf(nodes, table, reads),
    keys,
    anomalies: reads.anomalies,
    finalValue(node, key) {
      const write = transactions[nodes[node] ?? -1]?.ops.findLast(([f, name]) => f === 'w' && name === keys[key]);
      return write?.[2] ?? null;
    },
  };
}

/** The same history with every transaction in its own session. */
export function withoutSessions(history: WeakHistory): WeakHistory {
  const { size } = history;
  return {
    ...history,
    chains: Array.from({ length: size }, (_, node) => [node]),
    chain: Int32Array.from({ length: size }, (_, node) => node),
    place: new Int32Array(size),
    before: new Int32Array(size).fill(initial),
  };
}

/** All micro-operations, concatenated. Those of transaction t are at `start[t]` to `start[t + 1] - 1`. */
interface Table {
  readonly start: Int32Array;
  readonly key: Int32Array;
  /** The operation's transaction. */
  readonly owner: Int32Array;
  /** 1 for the last write of a key in a transaction that did not fail. */
  readonly last: Uint8Array;
  readonly keys: readonly Key[];
  /**
   * By key and value: the operation that wrote it. Aborted writes are separate, because their values may be written
   * again.
   */
  readonly written: readonly Map<Value, number>[];
  readonly aborted: readonly Map<Value, number>[];
}

function tabulate(transactions: readonly Transaction<RegisterOp>[]): Table | string {
  const start = new Int32Array(transactions.length + 1);
  for (const [t, { ops }] of transactions.entries()) start[t + 1] = start[t]! + ops.length;
  const total = start[transactions.length]!;
  const [key, owner, last] = [new Int32Array(total), new Int32Array(total), new Uint8Array(total)];
  const ids = new Map<Key, number>();
  const written: Map<Value, number>[] = [];
  const aborted: Map<Value, number>[] = [];
  /** By key: the last operation that wrote it. */
  const latest: number[] = [];
  let at = 0;
  for (const [transaction, { type, ops }] of transactions.entries()) {
    for (const op of ops) {
      let id = ids.get(op[1]);
      if (id === undefined) {
        id = ids.size;
        ids.set(op[1], id);
        written.push(new Map());
        aborted.push(new Map());
        latest.push(-1);
      }
      key[at] = id;
      owner[at] = transaction;
      if (op[0] === 'w' && type === 'fail') aborted[id]!.set(op[2], at);
      if (op[0] === 'w' && type !== 'fail') {
        const other = written[id]!.get(op[2]);
        if (other !== undefined && owner[other] !== transaction) {
          return `${op[1]} was set to ${op[2]} by both T${owner[other]} and T${transaction}`;
        }
        written[id]!.set(op[2], at);
        last[at] = 1;
        if (latest[id]! >= start[transaction]!) last[latest[id]!] = 0;
        latest[id] = at;
      }
      at++;
    }
  }
  return { start, key, owner, last, keys: [...ids.keys()], written, aborted };
}

interface Reads {
  /** By operation: the transaction that it read from, `initial`, or `noWriter` if it is not an external read. */
  readonly source: Int32Array;
  readonly committed: Uint8Array;
  readonly anomalies: readonly Anomaly[];
}

const noWriter = -2;

function readsOf(transactions: readonly Transaction<RegisterOp>[], table: Table): Reads {
  const { start, key, owner, last, written, aborted } = table;
  const anomalies: Anomaly[] = [];
  const committed = new Uint8Array(transactions.length);
  const source = new Int32Array(key.length).fill(noWriter);
  /** By key: its last write in the current transaction. */
  const own = new Int32Array(table.keys.length).fill(-1);
  for (const [reader, { type, ops }] of transactions.entries()) {
    if (type !== 'ok') continue;
    committed[reader] = 1;
    for (let i = 0; i < ops.length; i++) {
      const [f, name, value] = ops[i]!;
      const at = start[reader]! + i;
      const id = key[at]!;
      if (f === 'w') {
        own[id] = at;
        continue;
      }
      const report = (anomaly: string, message: string, other?: number) =>
        anomalies.push({
          type: anomaly,
          transactions: other === undefined ? [reader] : [reader, other],
          key: name,
          message: `T${reader} read ${value} in ${name}, ${message}`,
        });
      if (own[id]! >= start[reader]!) {
        const ownValue = ops[own[id]! - start[reader]!]![2];
        if (ownValue !== value) report('internal', `although it had written ${ownValue}`);
        continue;
      }
      const write = value === null ? undefined : written[id]!.get(value);
      if (value === null) source[at] = initial;
      else if (write === undefined) {
        const writer = aborted[id]!.get(value);
        if (writer === undefined) report('garbage-read', 'which no transaction wrote');
        else report('G1a', `which T${owner[writer]} wrote, but T${owner[writer]} failed`, owner[writer]);
      } else if (owner[write] === reader) {
        report('future-read', 'before writing that value itself');
      } else {
        const writer = owner[write]!;
        if (last[write] === 0)
          report('G1b', `which T${writer} wrote and then overwrote in the same transaction`, writer);
        committed[writer] = 1;
        source[at] = writer;
      }
    }
  }
  return { source, committed, anomalies };
}

function rowsOf(
  nodes: readonly number[],
  { start, key, last }: Table,
  { source, committed }: Reads,
): Pick<WeakHistory, 'writeStart' | 'writeKey' | 'readStart' | 'readKey' | 'readFrom'> {
  const nodeOf = new Int32Array(committed.length);
  for (const [node, index] of nodes.entries()) nodeOf[index] = node;
  const [writeStart, readStart] = [new Int32Array(nodes.length + 1), new Int32Array(nodes.length + 1)];
  const writeKey = new Int32Array(key.length);
  const [readKey, readFrom] = [new Int32Array(key.length), new Int32Array(key.length)];
  let [writes, reads] = [0, 0];
  for (const [node, index] of nodes.entries()) {
    for (let at = start[index]!; at < start[index + 1]!; at++) {
      const from = source[at]!;
      if (last[at] === 1) writeKey[writes++] = key[at]!;
      if (from === noWriter) continue;
      readKey[reads] = key[at]!;
      readFrom[reads++] = from === initial ? initial : nodeOf[from]!;
    }
    if (writes > writeStart[node]! + 1) writeKey.subarray(writeStart[node], writes).sort();
    writeStart[node + 1] = writes;
    readStart[node + 1] = reads;
  }
  return {
    writeStart,
    writeKey: writeKey.subarray(0, writes),
    readStart,
    readKey: readKey.subarray(0, reads),
    readFrom: readFrom.subarray(0, reads),
  };
}

/**
 * Each session is a chain. A transaction of unknown outcome gets its own chain, unless it is the last of its session.
 */
function chainsOf(
  transactions: readonly Transaction<RegisterOp>[],
  nodes: readonly number[],
): Pick<WeakHistory, 'chains' | 'chain' | 'place' | 'before'> {
  const sessions = new Map<number | string, number[]>();
  for (const [node, index] of nodes.entries()) {
    const session = transactions[index]!.process;
    const known = sessions.get(session);
    if (known) known.push(node);
    else sessions.set(session, [node]);
  }
  const chains: number[][] = [];
  const before = new Int32Array(nodes.length).fill(initial);
  const call = (node: number): number => transactions[nodes[node]!]!.call;
  for (const members of sessions.values()) {
    members.sort((a, b) => call(a) - call(b) || a - b);
    const chain: number[] = [];
    for (const node of members) {
      before[node] = chain.at(-1) ?? initial;
      if (transactions[nodes[node]!]!.type === 'ok' || node === members.at(-1)) chain.push(node);
      else chains.push([node]);
    }
    chains.push(chain);
  }
  const chain = new Int32Array(nodes.length);
  const place = new Int32Array(nodes.length);
  for (const [id, members] of chains.entries()) {
    for (const [i, node] of members.entries()) {
      chain[node] = id;
      place[node] = i;
    }
  }
  return { chains, chain, place, before };
}
