// Simulates a transactional database with a chosen isolation level and records its history, including aborts, lost
// responses and concurrency. With `chaos`, each read randomly sees a snapshot, committed data or uncommitted data, so
// that small histories show every anomaly.
import type { AppendOp, Key, RegisterOp, Transaction, Value } from '../types.ts';

export interface Simulation {
  readonly seed: number;
  readonly transactions: number;
  readonly processes: number;
  readonly keys: number;
  readonly operations: number;
  readonly isolation: 'serial' | 'snapshot' | 'read-committed' | 'chaos';
  /** The percentages of transactions that fail, and that have an unknown outcome. */
  readonly fail?: number;
  readonly info?: number;
  /** The number of writes after which a key is replaced by a new one, as in Jepsen's workloads. Default: no limit. */
  readonly writesPerKey?: number;
}

interface Running<Op> {
  readonly process: number;
  readonly call: number;
  readonly snapshot: State;
  readonly ops: Op[];
  readonly written: Map<Key, Value[]>;
  left: number;
}

type State = Map<Key, readonly Value[]>;

export function simulateLists(simulation: Simulation): Transaction<AppendOp>[] {
  return simulate<AppendOp>(
    simulation,
    (key, value) => ['append', key, value],
    (key, list) => ['r', key, list],
  );
}

export function simulateRegisters(simulation: Simulation): Transaction<RegisterOp>[] {
  return simulate<RegisterOp>(
    simulation,
    (key, value) => ['w', key, value],
    (key, list) => ['r', key, list.at(-1) ?? null],
  );
}

/** Returns a seeded generator of integers below its argument (Mulberry32). */
export function randomBelow(seed: number): (limit: number) => number {
  let state = seed | 0;
  return (limit) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return Math.floor((((t ^ (t >>> 14)) >>> 0) / 4294967296) * limit);
  };
}

function simulate<Op>(
  { seed, transactions, processes, keys, operations, isolation, fail = 0, info = 0, writesPerKey = 1e9 }: Simulation,
  write: (key: Key, value: Value) => Op,
  read: (key: Key, list: readonly Value[]) => Op,
): Transaction<Op>[] {
  const below = randomBelow(seed);
  const history: Transaction<Op>[] = [];
  const state: State = new Map();
  // Includes uncommitted writes. Only `chaos` reads it.
  const dirty: State = new Map();
  const activeKeys = Array.from({ length: keys }, (_, i) => i);
  const writes = new Map<Key, number>();
  let nextKey = keys;
  let nextProcess = processes;
  let clock = 0;
  let begun = 0;
  const running: (Running<Op> | undefined)[] = Array.from({ length: processes }, () => undefined);
  const names = running.map((_, i) => i);

  const put = (into: State, key: Key, values: readonly Value[]) => into.set(key, [...(into.get(key) ?? []), ...values]);
  const step = (transaction: Running<Op>) => {
    const slot = below(activeKeys.length);
    const key = activeKeys[slot]!;
    const own = transaction.written.get(key) ?? [];
    if (below(2) === 0) {
      const count = (writes.get(key) ?? 0) + 1;
      writes.set(key, count);
      transaction.ops.push(write(key, count));
      transaction.written.set(key, [...own, count]);
      put(dirty, key, [count]);
      if (count >= writesPerKey) activeKeys[slot] = nextKey++;
      return;
    }
    const source =
      isolation === 'snapshot'
        ? transaction.snapshot
        : isolation === 'chaos'
          ? [transaction.snapshot, state, state, dirty][below(4)]!
          : state;
    const seen = source === dirty ? (dirty.get(key) ?? []) : [...(source.get(key) ?? []), ...own];
    transaction.ops.push(read(key, seen));
  };
  const finish = (transaction: Running<Op>, slot: number) => {
    running[slot] = undefined;
    const conflict =
      isolation === 'snapshot' &&
      [...transaction.written.keys()].some((key) => state.get(key)?.length !== transaction.snapshot.get(key)?.length);
    const roll = below(100);
    const lost = !conflict && roll >= fail && roll < fail + info;
    const failed = conflict || roll < fail;
    if (!failed && !(lost && below(2) === 0)) for (const [key, values] of transaction.written) put(state, key, values);
    const type = failed ? 'fail' : lost ? 'info' : 'ok';
    history.push({
      process: transaction.process,
      type,
      ops: transaction.ops,
      call: transaction.call,
      return: type === 'info' ? undefined : clock++,
    });
    if (type === 'info') names[slot] = nextProcess++;
  };
  while (begun < transactions || running.some((transaction) => transaction !== undefined)) {
    const slot = below(processes);
    const transaction = running[slot];
    if (transaction === undefined) {
      if (begun++ >= transactions) continue;
      running[slot] = {
        process: names[slot]!,
        call: clock++,
        snapshot: new Map(isolation === 'snapshot' || isolation === 'chaos' ? state : []),
        ops: [],
        written: new Map(),
        left: 1 + below(operations),
      };
    } else if (transaction.left === 0) finish(transaction, slot);
    else if (isolation === 'serial') {
      // Run the whole transaction atomically.
      for (; transaction.left > 0; transaction.left--) step(transaction);
      finish(transaction, slot);
    } else {
      step(transaction);
      transaction.left--;
    }
  }
  return history;
}
