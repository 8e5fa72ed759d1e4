// For objects that are overwritten as a whole: in which states each operation is possible, and which states the object can be in
// during one stretch only, since one operation alone leads there. No word of the model is taken for it. All states
// that any order could reach are tried, which for a register are as many as there are writes; where there are more, it gives up.
import { groupBy } from '../lists.ts';
import type { Operation } from '../types.ts';
import type { Steps } from './steps.ts';

/** The time in which a partition is in a state that it is in only once. */
export interface Stretch {
  readonly partition: number;
  /** The operation that begins it; -1 for the first state of all. */
  readonly begin: number;
  /** Operations that returned and are possible in this state only, and leave it. */
  readonly within: readonly number[];
  /** The same, but it changes the state; -1 if there is none. */
  readonly end: number;
}

export interface Stretches {
  readonly all: readonly Stretch[];
  /** Operations that returned and are possible in no state, or that both must end the same stretch. */
  readonly impossible: readonly number[] | undefined;
}

const MOST_STEPS = 1_000_000;

/** `undefined`: the object has too many states for this. */
export function findStretches(operations: readonly Operation[], steps: Steps<unknown>): Stretches | undefined {
  const all: Stretch[] = [];
  for (const own of groupBy(operations.keys(), (op) => steps.partitionOf[op]).values()) {
    const partition = steps.partitionOf[own[0] as number] as number;
    const classes = groupBy(own, (op) => steps.classOf[op]);
    const states = reachable([...classes.values()].map(([op]) => op as number));
    if (states === undefined) return undefined;
    const leading = new Map<number, number[]>(states.map((state) => [state, []]));
    const possibleIn = new Map<number, number>(); // by operation that returned: its only state
    const unsteady = new Set<number>(); // operations that lead to one state or another
    for (const ops of classes.values()) {
      const [first] = ops as [number];
      const targets = new Map<number, number>();
      for (const state of states) {
        const after = steps.next(state, first);
        if (after >= 0) targets.set(state, after);
      }
      const due = ops.filter((op) => operations[op]?.return !== undefined);
      const [one] = due;
      if (targets.size === 0 && one !== undefined) return { all: [], impossible: [one] };
      const [only] = targets.keys();
      if (targets.size === 1) for (const op of due) possibleIn.set(op, only as number);
      if (steps.isReadOnly(first)) continue;
      const ledTo = new Set(targets.values());
      for (const state of ledTo) leading.get(state)?.push(...ops);
      if (ledTo.size > 1) for (const op of ops) unsteady.add(op);
    }
    const within = groupBy(possibleIn.keys(), (op) => possibleIn.get(op));
    for (const [state, begins] of leading) {
      if (begins.length !== (state === 0 ? 0 : 1)) continue;
      const here = within.get(state) ?? [];
      // Nothing says that the object was ever in this state, rather than in another one that the same operation leads to.
      if (here.length === 0 && unsteady.has(begins[0] as number)) continue;
      const [end = -1, rival] = here.filter((op) => steps.next(state, op) !== state);
      if (rival !== undefined) return { all: [], impossible: [end, rival] };
      all.push({ partition, begin: begins[0] ?? -1, within: here.filter((op) => op !== end), end });
    }
  }
  return { all, impossible: undefined };

  function reachable(classes: readonly number[]): readonly number[] | undefined {
    const changing = classes.filter((op) => !steps.isReadOnly(op));
    const states = new Set([0]);
    for (const state of states) {
      if (states.size > changing.length + 1 || states.size * classes.length > MOST_STEPS) return undefined;
      for (const op of changing) {
        const after = steps.next(state, op);
        if (after >= 0) states.add(after);
      }
    }
    return [...states];
  }
}
