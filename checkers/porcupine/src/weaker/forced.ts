// Infers orderings that every sequentially consistent order must respect. If an operation of one interval precedes an
// operation of another interval of the same object, the whole first interval precedes the second (Gibbons and Korach
// 1997, for registers with unique writes). The rule is applied until it reaches a fixed point or closes a cycle, which
// refutes the history in polynomial time.
import { countWhile, groupBy } from '../util/lists.ts';
import type { Interval } from './intervals.ts';
import type { ProgramOrder } from './program-order.ts';

export type Forced =
  /** A cycle: each operation must precede the next, and the last must precede the first. */
  | { readonly circle: readonly number[] }
  /** By operation and process: the number of that process's operations that must precede it. */
  | { readonly circle: undefined; readonly before: readonly Int32Array[] };

/** Requires that no process has overlapping operations. */
export function findForced(program: ProgramOrder, intervals: readonly Interval[]): Forced {
  const { due, needs, processOf } = program;
  const count = processOf.length;
  const next: number[][] = Array.from({ length: count + intervals.length }, () => []);
  const link = (from: number, to: number): void => void next[from]?.push(to);
  const placeOf = new Int32Array(count).fill(-1);
  for (const ops of due) {
    ops.forEach((op, place) => {
      placeOf[op] = place;
    });
  }
  for (let op = 0; op < count; op++) {
    const before = due[processOf[op] as number]?.[(needs[op] as number) - 1];
    if (before !== undefined) link(before, op);
  }
  // Each interval has an extra node that represents its end.
  const intervalsOf: number[][] = Array.from({ length: count }, () => []);
  intervals.forEach(({ begin, within, end }, interval) => {
    const endNode = count + interval;
    for (const op of [begin, ...within, end]) if (op >= 0) intervalsOf[op]?.push(interval);
    for (const op of within) {
      if (begin >= 0) link(begin, op);
      link(op, end >= 0 ? end : endNode);
    }
    if (begin >= 0) link(begin, end >= 0 ? end : endNode);
    if (end >= 0) link(end, endNode);
  });
  // The interval of the initial state precedes all other intervals of its partition.
  intervals.forEach(({ partition, begin: first, end }, interval) => {
    if (first >= 0) return;
    for (const { partition: other, begin } of intervals) {
      if (other === partition && begin >= 0 && begin !== end) link(count + interval, begin);
    }
  });
  const related = byProcess(program, intervals, intervalsOf);
  const known = new Set<number>();

  for (;;) {
    const sorted = clocks(next, program, placeOf);
    if ('circle' in sorted) return { circle: sorted.circle.filter((node) => node < count) };
    const { before } = sorted;
    let isNew = false;
    for (let op = 0; op < count; op++) {
      for (const later of intervalsOf[op] as number[]) {
        const { partition } = intervals[later] as Interval;
        for (let process = 0; process < due.length; process++) {
          const other = latest(related[process]?.get(partition), before[op]?.[process] as number, placeOf);
          if (other < 0) continue;
          for (const earlier of intervalsOf[other] as number[]) {
            if (precede(earlier, later)) isNew = true;
          }
        }
      }
    }
    if (!isNew) return { circle: undefined, before: before.slice(0, count) };
  }

  function precede(earlier: number, later: number): boolean {
    const { begin } = intervals[later] as Interval;
    const key = earlier * intervals.length + later;
    // An operation that ends one interval and begins the next already orders them. The initial interval was linked
    // before all others above, so anything that precedes it closes a cycle without a new edge.
    if (earlier === later || begin < 0 || begin === intervals[earlier]?.end || known.has(key)) return false;
    known.add(key);
    link(count + earlier, begin);
    return true;
  }
}

/** By process and partition: the completed operations that belong to an interval, in program order. */
function byProcess(program: ProgramOrder, intervals: readonly Interval[], intervalsOf: readonly number[][]) {
  const partitionOf = (op: number): number | undefined => intervals[intervalsOf[op]?.[0] ?? -1]?.partition;
  return program.due.map((ops) => groupBy(ops, partitionOf));
}

/** The last of `ops` whose position is below `bound`, or -1. */
function latest(ops: readonly number[] | undefined, bound: number, placeOf: Int32Array): number {
  return ops?.[countWhile(ops, (op) => (placeOf[op] as number) < bound) - 1] ?? -1;
}

/** Computes a vector clock for each node by topological sort, or returns a cycle. */
function clocks(next: readonly number[][], { due, processOf }: ProgramOrder, placeOf: Int32Array) {
  const inDegree = new Int32Array(next.length);
  for (const targets of next) for (const to of targets) inDegree[to] = (inDegree[to] as number) + 1;
  const before = next.map(() => new Int32Array(due.length));
  const ready = [...next.keys()].filter((node) => inDegree[node] === 0);
  let done = 0;
  for (; done < ready.length; done++) {
    const node = ready[done] as number;
    const own = before[node] as Int32Array;
    const process = node < processOf.length ? (processOf[node] as number) : -1;
    const reached = node < processOf.length ? (placeOf[node] as number) + 1 : 0;
    for (const to of next[node] as number[]) {
      const target = before[to] as Int32Array;
      for (let i = 0; i < target.length; i++)
        if ((own[i] as number) > (target[i] as number)) target[i] = own[i] as number;
      if (process >= 0 && reached > (target[process] as number)) target[process] = reached;
      inDegree[to] = (inDegree[to] as number) - 1;
      if (inDegree[to] === 0) ready.push(to);
    }
  }
  return done === next.length ? { before } : { circle: findCycle(next, inDegree) };
}

/** Returns the shortest cycle through some node that the topological sort left over. */
function findCycle(next: readonly number[][], inDegree: Int32Array): number[] {
  // Every remaining node has a remaining predecessor, so walking backwards must reach a cycle.
  const earlier = new Int32Array(next.length).fill(-1);
  next.forEach((targets, node) => {
    if (inDegree[node] !== 0) for (const to of targets) earlier[to] = node;
  });
  let start = inDegree.findIndex((left) => left !== 0);
  for (const visited = new Set<number>(); !visited.has(start); start = earlier[start] as number) visited.add(start);
  const from = new Map<number, number>();
  const queue = [start];
  for (const node of queue) {
    for (const to of next[node] as number[]) {
      if (inDegree[to] === 0 || from.has(to)) continue;
      from.set(to, node);
      queue.push(to);
    }
    if (from.has(start)) break;
  }
  const circle = [start];
  for (let node = from.get(start) as number; node !== start; node = from.get(node) as number) circle.push(node);
  return circle.reverse();
}
