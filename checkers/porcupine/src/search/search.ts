// The search for a linearization (Wing and Gong 1993, with the just-in-time linearization and memoization of Lowe
// 2017), from the initial configuration to one in which every completed operation is linearized.
//
// Both strategies explore the same configurations. Depth-first search finds a linearization quickly if one exists.
// Breadth-first search visits the configurations with the fewest lost operations first, so it refutes much faster.

import { applyMove, begin, listMoves, makeContext } from './moves.ts';
import type { Problem } from './problem.ts';
import { reconstructOrder } from './reconstruct.ts';
import { isCovered, LEVEL, LINK, LOST, type Space, STATE } from './space.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

export interface StateSearch<S, I, O> {
  readonly problem: Problem<S, I, O>;
  readonly space: Space;
  /** The id of the final configuration, or -1. */
  found: number;
  /** Continues until it finds a linearization (true), refutes (false), or has `limit` configurations (undefined). */
  run(limit: number): boolean | undefined;
}

export function depthFirst<S, I, O>(problem: Problem<S, I, O>): StateSearch<S, I, O> {
  const context = makeContext(problem);
  const { space, moves } = context;
  const search: StateSearch<S, I, O> = { problem, space, found: begin(context), run };
  // Pairs of a configuration and its number of tried moves. Backtracking is rare, so the other moves are listed again
  // then.
  const stack = space.size > 0 ? [0, 0] : [];
  const ranks: number[] = [];
  return search;

  function run(limit: number): boolean | undefined {
    while (search.found < 0 && stack.length > 0) {
      if (space.size >= limit) return undefined;
      let tried = stack.pop() as number;
      const from = stack.pop() as number;
      const first = space.size;
      listMoves(context, from);
      sortMoves(from);
      while (tried < context.moveCount && space.size === first)
        search.found = applyMove(context, from, moves[tried++] as number);
      if (tried < context.moveCount) stack.push(from, tried);
      for (let child = first; child < space.size; child++) stack.push(child, 0);
    }
    return search.found >= 0;
  }

  /** Sorts by rank, breaking ties by earliest return. */
  function sortMoves(id: number): void {
    const state = space.words[id * space.stride + STATE] as number;
    const target = problem.timeline.target[space.words[id * space.stride + LEVEL] as number] as number;
    for (let i = 0; i < context.moveCount; i++) {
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
 * Ranks a move, lowest first. Moves that end the level are preferred, except that in-flight operations that need the
 * current state go before an overwrite. If postponed, each would consume a write to restore that state, and the
 * shortage would only show thousands of choices later.
 */
function rankOf<S, I, O>(problem: Problem<S, I, O>, state: number, target: number, move: number): number {
  const { transitions, classOf, lost } = problem;
  const due = classOf[target] as number;
  const own = (move < 0 ? lost[~move]?.classId : classOf[move]) as number;
  const overwrites = transitions.classes[own]?.overwrites;
  // A write is legal in every state, so no other move enables it.
  const isAwaited = !transitions.classes[due]?.overwrites;
  const ends = move === target || (isAwaited && next(transitions, next(transitions, state, own), due) !== IMPOSSIBLE);
  // In a growing object, an addition is legal in every state.
  if (!problem.model.overwrites || problem.model.growth) return ends ? 0 : 1;
  if (move >= 0 && !overwrites) return ends ? 0 : 1;
  if (!ends) return 5;
  // Lost operations have no deadline, so they come last. Lost writes are the most versatile and are saved the longest.
  return move >= 0 ? 2 : overwrites ? 4 : 3;
}

export function breadthFirst<S, I, O>(problem: Problem<S, I, O>): StateSearch<S, I, O> {
  const context = makeContext(problem);
  const { space, moves } = context;
  const { levels } = problem.timeline;
  const search: StateSearch<S, I, O> = { problem, space, found: begin(context), run };
  const heads = new Int32Array(levels + 1).fill(-1); // by level: the head of a linked list of configurations
  let level = -1;
  // The current level's configurations, by the number of lost operations used. Taking the fewest first visits each
  // configuration after all those that could subsume it.
  let buckets: number[][] = [];
  let bucket = 0;
  let fewest = 0; // the number of lost operations in the first bucket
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
          listMoves(context, id);
          for (let i = 0; i < context.moveCount; i++) {
            let child = space.size;
            search.found = applyMove(context, id, moves[i] as number);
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
    const childLevel = words[at + LEVEL] as number;
    if (childLevel === level) {
      putInBucket(id, words[at + LOST] as number);
    } else {
      words[at + LINK] = heads[childLevel] as number;
      heads[childLevel] = id;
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

/**
 * Searches depth-first briefly, then breadth-first up to `limit` configurations. `order` is `false` if no linearization
 * exists, and `undefined` if the limit was reached.
 */
export function findOrder<S, I, O>(problem: Problem<S, I, O>, limit: number) {
  let search = depthFirst(problem);
  let outcome = search.run(4 * problem.operations.length + 64);
  let configurations = search.space.size;
  if (outcome === undefined && limit > configurations) {
    search = breadthFirst(problem);
    outcome = search.run(limit - configurations);
    configurations += search.space.size;
  }
  return { order: outcome && reconstructOrder(search), configurations };
}
