// A bolder question than the one that was asked: is there an order, if every lost operation may take effect as often as one
// likes once it was called? If not, the history is wrong; if so, that says nothing. This is quick where to count
// lost operations is hopeless, since soon there is a lost write of every value. Then whatever is under way can take
// effect at any time: one lost write makes the state that it needs, another puts back the one that was there.
import type { Freedom } from './freedom.ts';
import type { LostClass, Problem } from './problem.ts';
import { breadthFirst, type Search } from './search.ts';
import { furthest } from './space.ts';

/** That it finds an order, or comes to the level at which all is free, means nothing. */
export function relaxedSearch<S, I, O>(problem: Problem<S, I, O>, freedom: Freedom): Search<S, I, O> {
  // A counter without a mask reads as 0, and one without a guard is not compared.
  const lost = problem.lost.map((its): LostClass => ({ ...its, word: 0, shift: 0, mask: 0 }));
  const search = breadthFirst({ ...problem, lost, guards: new Int32Array(1), detours: freedom });
  const { space, run } = search;
  let looked = 0;
  search.run = (limit) => {
    const outcome = run(limit);
    const isFree = furthest(space, looked) >= freedom.level;
    looked = space.size;
    return outcome ?? (isFree || undefined);
  };
  return search;
}

/** The operations that a conviction at this level may rest on. */
export function calledBy<S, I, O>({ model, operations, timeline }: Problem<S, I, O>, level: number): number[] {
  // Whoever looked ahead may have been convicted by what is called later.
  const last = model.restrict || model.growth || model.pin ? timeline.levels : level;
  return [...operations.keys()].filter((op) => (timeline.callLevel[op] as number) <= last);
}
