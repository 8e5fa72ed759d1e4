// The search itself: from the empty configuration to one in which every operation that returned has taken effect.
// Depth first and breadth first are the same search over the same configurations, and differ only in which
// comes next. Depth first finds an order quickly where there is one; breadth first meets the smallest use of lost
// operations first, and so is far quicker to see that there is none. Neither alone is enough.

import { begin, listMoves, make, makeCore } from './moves.ts';
import type { Problem } from './problem.ts';
import { retrace } from './retrace.ts';
import { isCovered, LEVEL, LINK, LOST, type Space, STATE } from './space.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

export interface Search<S, I, O> {
  readonly problem: Problem<S, I, O>;
  readonly space: Space;
  /** The configuration in which all is done, or -1. */
  found: number;
  /** Goes on until an order is found (true), none can be (false), or the space holds `limit` configurations (undefined). */
  run(limit: number): boolean | undefined;
}

export function depthFirst<S, I, O>(problem: Problem<S, I, O>): Search<S, I, O> {
  const core = makeCore(problem);
  const { space, moves } = core;
  const search: Search<S, I, O> = { problem, space, found: begin(core), run };
  // Configurations, each with how many of its moves were made. The others are listed again when their turn comes, which is seldom.
  const stack = space.size > 0 ? [0, 0] : [];
  const ranks: number[] = [];
  return search;

  function run(limit: number): boolean | undefined {
    while (search.found < 0 && stack.length > 0) {
      if (space.size >= limit) return undefined;
      let made = stack.pop() as number;
      const from = stack.pop() as number;
      const first = space.size;
      listMoves(core, from);
      sortMoves(from);
      while (made < core.listed && space.size === first) search.found = make(core, from, moves[made++] as number);
      if (made < core.listed) stack.push(from, made);
      for (let child = first; child < space.size; child++) stack.push(child, 0);
    }
    return search.found >= 0;
  }

  /** The most promising first, and of equals the one that is due first. */
  function sortMoves(id: number): void {
    const state = space.words[id * space.stride + STATE] as number;
    const target = problem.timeline.target[space.words[id * space.stride + LEVEL] as number] as number;
    for (let i = 0; i < core.listed; i++) {
      const move = moves[i] as number;
      const rank = rankOf(problem, state, target, move);
      let at = i;
      for (; at > 0 && (ranks[at - 1] as number) > rank; at--) {
        moves[at] = moves[at - 1] as number;
        ranks[at] = ranks[at - 1] as number;
      }
      moves[at] = move;
      ranks[at] = rank;
    }
  }
}

/**
 * What ends the level comes first. But before the state is overwritten, whatever needs it and is under way takes effect: left until
 * it is due, each would use up a write to bring the state back, and the lack of that shows only thousands of choices later.
 */
function rankOf<S, I, O>(problem: Problem<S, I, O>, state: number, target: number, move: number): number {
  const { transitions, classOf, lost } = problem;
  const due = classOf[target] as number;
  const own = (move < 0 ? lost[~move]?.classId : classOf[move]) as number;
  const overwrites = transitions.classes[own]?.overwrites;
  // A write that is due waits for nothing.
  const isAwaited = !transitions.classes[due]?.overwrites;
  const ends = move === target || (isAwaited && next(transitions, next(transitions, state, own), due) !== IMPOSSIBLE);
  // What grows takes an addition in any state.
  if (!problem.model.overwrites || problem.model.growth) return ends ? 0 : 1;
  if (move >= 0 && !overwrites) return ends ? 0 : 1;
  if (!ends) return 5;
  // Lost operations are never too late, and so are kept for last; of them the writes, which fit everywhere.
  return move >= 0 ? 2 : overwrites ? 4 : 3;
}

export function breadthFirst<S, I, O>(problem: Problem<S, I, O>): Search<S, I, O> {
  const core = makeCore(problem);
  const { space, moves } = core;
  const { levels } = problem.timeline;
  const search: Search<S, I, O> = { problem, space, found: begin(core), run };
  const heads = new Int32Array(levels + 1).fill(-1); // by level: its configurations, linked
  let level = -1;
  // Of the present level: its configurations by how many lost operations they used. Taking the fewest first means that a
  // configuration is met after all that could make it needless.
  let buckets: number[][] = [];
  let bucket = 0;
  let fewest = 0; // what the first bucket stands for
  let cursor = 0;
  if (space.size > 0) enqueue(0);
  return search;

  function run(limit: number): boolean | undefined {
    if (search.found >= 0) return true;
    for (;;) {
      for (; bucket < buckets.length; bucket++, cursor = 0) {
        const ids = buckets[bucket];
        while (ids !== undefined && cursor < ids.length) {
          if (space.size >= limit) return undefined;
          const id = ids[cursor++] as number;
          if (space.stride > space.freeAt && isCovered(space, id)) continue;
          listMoves(core, id);
          for (let i = 0; i < core.listed; i++) {
            let child = space.size;
            search.found = make(core, id, moves[i] as number);
            if (search.found >= 0) return true;
            for (; child < space.size; child++) enqueue(child);
          }
        }
      }
      if (!nextLevel()) return false;
    }
  }

  function enqueue(id: number): void {
    const { words, stride } = space;
    const at = id * stride;
    const its = words[at + LEVEL] as number;
    if (its === level) {
      putInBucket(id, words[at + LOST] as number);
    } else {
      words[at + LINK] = heads[its] as number;
      heads[its] = id;
    }
  }

  function putInBucket(id: number, lost: number): void {
    while (buckets.length <= lost - fewest) buckets.push([]);
    (buckets[lost - fewest] as number[]).push(id);
  }

  function nextLevel(): boolean {
    do level++;
    while (level < levels && heads[level] === -1);
    if (level >= levels) return false;
    buckets = [];
    bucket = 0;
    cursor = 0;
    const { words, stride } = space;
    fewest = Number.POSITIVE_INFINITY;
    for (let id = heads[level] as number; id >= 0; id = words[id * stride + LINK] as number) {
      fewest = Math.min(fewest, words[id * stride + LOST] as number);
    }
    for (let id = heads[level] as number; id >= 0; id = words[id * stride + LINK] as number) {
      putInBucket(id, words[id * stride + LOST] as number);
    }
    return true;
  }
}

/** Depth first for a short while, then breadth first up to `most` configurations. `false`: there is no order; `undefined`: not found out. */
export function findOrder<S, I, O>(problem: Problem<S, I, O>, most: number) {
  let search = depthFirst(problem);
  let outcome = search.run(4 * problem.operations.length + 64);
  let configurations = search.space.size;
  if (outcome === undefined && most > configurations) {
    search = breadthFirst(problem);
    outcome = search.run(most - configurations);
    configurations += search.space.size;
  }
  return { order: outcome && retrace(search), configurations };
}
