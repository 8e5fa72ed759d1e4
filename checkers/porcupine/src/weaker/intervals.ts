// For register-like objects: finds the states that can occur during only one interval, because only one operation leads
// to them. It relies on no model hints and enumerates all reachable states instead. It gives up if there are more
// states than a register would have.

import type { Operation } from '../types.ts';
import { groupBy } from '../util/lists.ts';
import type { Steps } from './steps.ts';

/** The single interval during which a partition is in some state. */
export interface Interval {
  readonly partition: number;
  /** The operation that starts the interval, or -1 for the initial state. */
  readonly begin: number;
  /** The completed operations that are legal only in this state and do not change it. */
  readonly within: readonly number[];
  /** The completed operation that is legal only in this state and changes it, or -1. */
  readonly end: number;
}

export interface Intervals {
  readonly all: readonly Interval[];
  /** A completed operation that is legal in no state, or two that must both end the same interval. */
  readonly impossible: readonly number[] | undefined;
}

const MAX_STEPS = 1_000_000;

/** Returns `undefined` if the object has too many states. */
export function findIntervals(operations: readonly Operation[], steps: Steps<unknown>): Intervals | undefined {
  const all: Interval[] = [];
  for (const own of groupBy(operations.keys(), (op) => steps.partitionOf[op]).values()) {
    const partition = steps.partitionOf[own[0] as number] as number;
    const classes = groupBy(own, (op) => steps.classOf[op]);
    const states = reachable([...classes.values()].map(([op]) => op as number));
    if (states === undefined) return undefined;
    const leading = new Map<number, number[]>(states.map((state) => [state, []]));
    const possibleIn = new Map<number, number>(); // by completed operation: the only state in which it is legal
    const ambiguous = new Set<number>(); // operations with more than one possible resulting state
    for (const ops of classes.values()) {
      const [first] = ops as [number];
      const targets = new Map<number, number>();
      for (const state of states) {
        const after = steps.next(state, first);
        if (after >= 0) targets.set(state, after);
      }
      const due = ops.filter((op) => operations[op]?.return !== undefined);
      const [firstCompleted] = due;
      if (targets.size === 0 && firstCompleted !== undefined) return { all: [], impossible: [firstCompleted] };
      const [only] = targets.keys();
      if (targets.size === 1) for (const op of due) possibleIn.set(op, only as number);
      if (steps.isReadOnly(first)) continue;
      const ledTo = new Set(targets.values());
      for (const state of ledTo) leading.get(state)?.push(...ops);
      if (ledTo.size > 1) for (const op of ops) ambiguous.add(op);
    }
    const within = groupBy(possibleIn.keys(), (op) => possibleIn.get(op));
    for (const [state, begins] of leading) {
      if (begins.length !== (state === 0 ? 0 : 1)) continue;
      const confined = within.get(state) ?? [];
      // The state may never have occurred, because the same operation can lead to a different one.
      if (confined.length === 0 && ambiguous.has(begins[0] as number)) continue;
      const [end = -1, secondEnd] = confined.filter((op) => steps.next(state, op) !== state);
      if (secondEnd !== undefined) return { all: [], impossible: [end, secondEnd] };
      all.push({ partition, begin: begins[0] ?? -1, within: confined.filter((op) => op !== end), end });
    }
  }
  return { all, impossible: undefined };

  function reachable(classes: readonly number[]): readonly number[] | undefined {
    const changing = classes.filter((op) => !steps.isReadOnly(op));
    const states = new Set([0]);
    for (const state of states) {
      if (states.size > changing.length + 1 || states.size * classes.length > MAX_STEPS) return undefined;
      for (const op of changing) {
        const after = steps.next(state, op);
        if (after >= 0) states.add(after);
      }
    }
    return [...states];
  }
}
