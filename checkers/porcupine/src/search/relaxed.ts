// A relaxation of the search in which each lost operation may take effect any number of times after its call. If it
// fails, the history is not linearizable. If it succeeds, nothing follows.
//
// It is fast when counting lost operations is infeasible, because soon every value has a lost write. Any in-flight
// operation can then take effect on a *detour*: one lost write produces the state that it needs, and another restores
// the previous state.

import type { LostClass, Problem } from './problem.ts';
import type { Saturation } from './saturation.ts';
import { breadthFirst, type StateSearch } from './search.ts';
import { furthest } from './space.ts';

/** Only `false` is conclusive. The search also returns `true` when it reaches the saturation level. */
export function relaxedSearch<S, I, O>(problem: Problem<S, I, O>, saturation: Saturation): StateSearch<S, I, O> {
  // A counter without a mask reads as 0, and a counter without a guard is not compared.
  const lost = problem.lost.map((lostClass): LostClass => ({ ...lostClass, word: 0, shift: 0, mask: 0 }));
  const search = breadthFirst({ ...problem, lost, guards: new Int32Array(1), detours: saturation });
  const { space, run } = search;
  let scanned = 0;
  search.run = (limit) => {
    const outcome = run(limit);
    const isSaturated = furthest(space, scanned) >= saturation.level;
    scanned = space.size;
    return outcome ?? (isSaturated || undefined);
  };
  return search;
}

/** The operations on which a refutation at `level` may depend. */
export function calledBy<S, I, O>({ model, operations, timeline }: Problem<S, I, O>, level: number): number[] {
  // With lookahead, it may also depend on later calls.
  const last = model.restrict || model.growth || model.pin ? timeline.levels : level;
  return [...operations.keys()].filter((op) => (timeline.callLevel[op] as number) <= last);
}
