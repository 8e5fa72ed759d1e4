// Program order: real-time order restricted to each process. It is not always a chain, because a process may have
// overlapping operations, and a lost operation precedes nothing.

import { byReturn } from '../search/timeline.ts';
import type { Operation } from '../types.ts';
import { countWhile, groupBy, idOf } from '../util/lists.ts';

export interface ProgramOrder {
  /** By process: its completed operations, sorted by return. */
  readonly due: readonly Int32Array[];
  /** By process: whether each of its operations had returned before the next was called. */
  readonly isChain: readonly boolean[];
  /** By process and position in `due`: the minimum of `needs` from that position on. */
  readonly leastNeeds: readonly Int32Array[];
  /** By operation. */
  readonly processOf: Int32Array;
  /** By operation: the number of operations in `due` of its process that returned before its call. */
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
