// Checks isolation levels by brute force against their published definitions. Operational levels are executed step by
// step, and graph-based levels try every version order. Memoization makes serial orders feasible for up to 18
// transactions.
import type { Key, RegisterOp, Transaction, Value } from '../types.ts';

type History = readonly Transaction<RegisterOp>[];

/**
 * Whether the level allows the history. Transactions of unknown outcome are optional, and their reads are ignored.
 *
 * @param isPossible Restricts the version orders of a key, for the graph-based levels.
 */
export function allows(
  level: string,
  history: History,
  isPossible: (key: Key, writers: readonly number[]) => boolean = () => true,
): boolean {
  const serial = level.endsWith('serializable') && level !== 'update-serializable';
  const usesSnapshots = level.endsWith('snapshot-isolation') && level !== 'parallel-snapshot-isolation';
  if (serial || usesSnapshots || level === 'prefix') return executes(level, history, serial);
  const lost = history.flatMap(({ type }, t) => (type === 'info' ? [t] : []));
  return subsets(lost).some((happened) => {
    const committed = history.flatMap(({ type }, t) => (type === 'ok' || happened.includes(t) ? [t] : []));
    return versionOrders(history, committed, isPossible).some((order) => satisfies(level, history, committed, order));
  });
}

/** Each transaction takes a snapshot and later commits. In a serial execution the two steps are one. */
function executes(level: string, history: History, serial: boolean): boolean {
  const before = history.map((after) =>
    history.flatMap((earlier, j) => (precedes(level, earlier, after) && earlier !== after ? [j] : [])),
  );
  const wanted = history.flatMap(({ type }, t) => (type === 'ok' ? [t] : []));
  const deadEnds = new Set<string>();
  /** 0: not begun, 1: running, 2: committed. */
  const status = history.map(() => 0);
  const writers = new Map(
    history.flatMap(({ ops, type }, t) => (type === 'fail' ? [] : ops.map((op) => [op.join(), t] as const))),
  );
  /** Whether it must read a value that was overwritten. Values are unique, so that value cannot return. */
  const missedItsRead = (t: number, state: ReadonlyMap<Key, Value>): boolean =>
    history[t]!.type === 'ok' &&
    history[t]!.ops.some(([f, key, value], step) => {
      if (f === 'w' || history[t]!.ops.slice(0, step).some(([g, name]) => g === 'w' && name === key)) return false;
      if (value === null) return state.has(key);
      return status[writers.get(`w,${key},${value}`) ?? t] === 2 && state.get(key) !== value;
    });
  /**
   * `state` is the value of each key. `overwrittenSince` lists, per running transaction, the keys committed since its
   * snapshot.
   */
  const explore = (
    state: ReadonlyMap<Key, Value>,
    overwrittenSince: ReadonlyMap<number, ReadonlySet<Key>>,
  ): boolean => {
    if (wanted.every((t) => status[t] === 2)) return true;
    const now = JSON.stringify([
      status,
      [...state].sort(),
      [...overwrittenSince].map(([t, keys]) => [t, [...keys].sort()]).sort(),
    ]);
    if (deadEnds.has(now) || history.some((_, t) => status[t] === 0 && missedItsRead(t, state))) return false;
    // A read-only transaction that can proceed is scheduled immediately, which loses no solutions.
    const isReadyReader = (t: number): boolean => {
      const { type, ops } = history[t]!;
      if (type !== 'ok' || status[t] === 2 || ops.some(([f]) => f === 'w')) return false;
      return status[t] === 1 || (before[t]!.every((j) => status[j] === 2) && reads(ops, state));
    };
    const first = history.findIndex((_, t) => isReadyReader(t));
    for (const [t, { type, ops }] of history.entries()) {
      if (type === 'fail' || status[t] === 2 || (first >= 0 && t !== first)) continue;
      const written = new Map(ops.flatMap(([f, key, value]) => (f === 'w' ? [[key, value as Value] as const] : [])));
      const commit = (): boolean => {
        if (level !== 'prefix' && [...written.keys()].some((key) => overwrittenSince.get(t)?.has(key))) return false;
        const others = [...overwrittenSince].filter(([other]) => other !== t);
        const next = new Map(others.map(([other, keys]) => [other, new Set([...keys, ...written.keys()])] as const));
        // This commit would force an `ok` transaction to abort.
        if (level !== 'prefix' && others.some(([other]) => hasWriteConflict(history[other]!, written))) return false;
        return explore(new Map([...state, ...written]), next);
      };
      const was = status[t]!;
      if (was === 1) {
        status[t] = 2;
        if (commit()) return true;
      } else {
        if (!before[t]!.every((j) => status[j] === 2) || (type === 'ok' && !reads(ops, state))) continue;
        status[t] = serial ? 2 : 1;
        if (serial ? commit() : explore(state, new Map([...overwrittenSince, [t, new Set<Key>()]]))) return true;
      }
      status[t] = was;
    }
    deadEnds.add(now);
    return false;
  };
  return explore(new Map(), new Map());
}

const hasWriteConflict = ({ type, ops }: Transaction<RegisterOp>, written: ReadonlyMap<Key, Value>): boolean =>
  type === 'ok' && ops.some(([f, key]) => f === 'w' && written.has(key));

function reads(ops: readonly RegisterOp[], state: ReadonlyMap<Key, Value>): boolean {
  const now = new Map(state);
  for (const [f, key, value] of ops) {
    if (f === 'w') now.set(key, value);
    else if ((now.get(key) ?? null) !== value) return false;
  }
  return true;
}

function precedes(level: string, a: Transaction<RegisterOp>, b: Transaction<RegisterOp>): boolean {
  if (!level.startsWith('str') || a.type !== 'ok' || a.return === undefined) return false;
  if (a.process === b.process && a.return <= b.call) return true;
  return !level.startsWith('strong-session') && a.return < b.call;
}

/** By key: its writers, in version order. */
type Versions = ReadonlyMap<Key, readonly number[]>;
type Edge = readonly [from: number | string, to: number | string, kind: string];

function versionOrders(
  history: History,
  committed: readonly number[],
  isPossible: (key: Key, writers: readonly number[]) => boolean,
): Versions[] {
  const keys = [...new Set(history.flatMap(({ ops }) => ops.map(([, key]) => key)))];
  return keys.reduce<Versions[]>(
    (orders, key) => {
      const writers = committed.filter((t) => history[t]!.ops.some(([f, name]) => f === 'w' && name === key));
      const own = permutations(writers).filter((permutation) => isPossible(key, permutation));
      return orders.flatMap((order) => own.map((permutation) => new Map([...order, [key, permutation]])));
    },
    [new Map()],
  );
}

/** Whether Adya's direct serialization graph is free of the cycles that the level forbids. */
function satisfies(level: string, history: History, committed: readonly number[], order: Versions): boolean {
  const last = (t: number, key: Key) => history[t]!.ops.findLast(([f, name]) => f === 'w' && name === key)?.[2];
  const edges: Edge[] = [];
  for (const [key, writers] of order) {
    for (const [i, to] of writers.slice(1).entries()) edges.push([writers[i]!, to, `ww ${key}`]);
  }
  const seen: { reader: number; step: number; key: Key; place: number }[] = [];
  for (const reader of committed) {
    const { ops, type } = history[reader]!;
    for (const [step, [f, key, value]] of ops.entries()) {
      if (f === 'w' || type !== 'ok') continue;
      // Reading one's own write creates no edge.
      if (ops.slice(0, step).some(([verb, name]) => verb === 'w' && name === key)) continue;
      const place = value === null ? -1 : order.get(key)!.findIndex((t) => last(t, key) === value);
      if (value !== null && place < 0) return false;
      seen.push({ reader, step, key, place });
      if (place >= 0) edges.push([order.get(key)![place]!, reader, `wr ${key} ${step}`]);
    }
  }
  if (level !== 'read-uncommitted' && cyclic(edges)) return false;
  if (level === 'read-committed') return true;
  const missed = seen.flatMap(({ reader, step, key, place }): { edge: Edge; key: Key; step: number }[] => {
    const next = order.get(key)![place + 1];
    return next === undefined || next === reader ? [] : [{ edge: [reader, next, `rw ${key}`], key, step }];
  });
  if (level === 'repeatable-read') return !cyclic([...edges, ...missed.map(({ edge }) => edge)]);
  if (level === 'update-serializable') {
    const isUpdate = (t: number | string) => history[t as number]!.ops.some(([f]) => f === 'w');
    const all = [...edges, ...missed.map(({ edge }) => edge)];
    const among = (reader?: number) => all.filter(([a, b]) => [a, b].every((t) => t === reader || isUpdate(t)));
    return committed.every((reader) => !cyclic(among(isUpdate(reader) ? undefined : reader)));
  }
  return missed.every(({ edge: [reader, next], key, step }) => {
    if (level === 'cursor-stability') {
      return !reaches(
        edges.filter(([, , kind]) => kind === `ww ${key}`),
        next,
        reader,
      );
    }
    if (level !== 'monotonic-view') return !reaches(edges, next, reader);
    // Adya's unfolded graph: only the reader's steps up to this read count.
    const until = edges.filter(([, to, kind]) => {
      if (to !== reader) return true;
      const [status, name, at] = kind.split(' ');
      const done = history[reader as number]!.ops.findLastIndex(([f, k]) => f === 'w' && String(k) === name);
      return status === 'wr' ? Number(at) <= step : done <= step;
    });
    return !reaches(until, next, reader);
  });
}

function reaches(edges: readonly Edge[], from: number | string, to: number | string): boolean {
  const found = new Set([from]);
  for (const node of found) for (const [a, b] of edges) if (a === node) found.add(b);
  return found.has(to);
}

const cyclic = (edges: readonly Edge[]): boolean => edges.some(([from, to]) => reaches(edges, to, from));

function subsets<T>([first, ...rest]: readonly T[]): T[][] {
  return first === undefined ? [[]] : subsets(rest).flatMap((set) => [set, [first, ...set]]);
}

function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, place) => permutations(items.toSpliced(place, 1)).map((rest) => [item, ...rest]));
}
