// What each process did, in its own order, and nothing of what real time says about two of them. A process may
// have several operations under way at once, and a lost one may take effect at any later time; neither precedes the other
// operations that it overlaps, so a process is not always a chain.
import { countWhile, groupBy, idOf } from '../lists.ts';
import { byReturn } from '../timeline.ts';
import type { Operation } from '../types.ts';

export interface ProgramOrder {
  /** By process: its operations that returned, by the time of their return. */
  readonly due: readonly Int32Array[];
  /** By process: whether each of its operations had returned before the next was called. */
  readonly isChain: readonly boolean[];
  /** By process and place in `due`: the least that any operation from there on `needs`. */
  readonly leastNeeds: readonly Int32Array[];
  /** By operation. */
  readonly processOf: Int32Array;
  /** By operation: so many of `due` of its process returned before it was called, and must come before it. */
  readonly needs: Int32Array;
}

export function programOrder(operations: readonly Operation[]): ProgramOrder {
  const ids = new Map<number | string, number>();
  const processOf = Int32Array.from(operations, ({ process }) => idOf(ids, process));
  const byProcess = groupBy(byReturn(operations), (op) => processOf[op]);
  const returnOf = (op: number): number => operations[op]?.return as number;
  const due = [...ids.values()].map((id) => Int32Array.from(byProcess.get(id) ?? []));
  const needs = Int32Array.from(operations, ({ call }, op) =>
    countWhile(due[processOf[op] as number] as Int32Array, (other) => returnOf(other) < call),
  );
  const leastNeeds = due.map((ops) => {
    const least = Int32Array.from(ops, (op) => needs[op] as number);
    for (let i = least.length - 2; i >= 0; i--) least[i] = Math.min(least[i] as number, least[i + 1] as number);
    return least;
  });
  const isChain = due.map((ops) => ops.every((op, i) => needs[op] === i));
  return { due, isChain, leastNeeds, processOf, needs };
}
