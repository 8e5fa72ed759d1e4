// When lost operations can make any state. Each is taken to be there as often as one likes from its call on, as in the relaxed
// search. With a few values this is so after a few thousand operations, and from there on nothing needs to be
// searched: only what no state at all allows is wrong, or what just the initial state allows once that has been left.
import type { Problem } from './problem.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

export interface Freedom {
  /** By state: the level from which on lost operations can make it, whatever the state was. */
  readonly madeFrom: ReadonlyMap<number, number>;
  /**
   * By class: the level from which on it can take effect on a detour, from a state of `madeFrom` and back. Whatever it makes must be
   * one too: else to take it early, where it makes nothing, would lose the order in which it makes a state that nothing else does
   * (a compare-and-set whose outcome nobody saw).
   */
  readonly detourFrom: readonly number[];
  /** The level from which on they can make every state that anything makes; the number of levels if they never can. */
  readonly level: number;
  /** The first level from there on whose operation cannot have taken effect, or -1. */
  readonly stuck: number;
}

/** Beyond so many there is hardly a lost operation for each. */
const MOST_STATES = 32;
const MOST_CLASSES = 4096;

/** `undefined` where the question makes no sense: no lost operation overwrites, or they can make ever new states (a lost append). */
export function freedomOf<S, I, O>(problem: Problem<S, I, O>): Freedom | undefined {
  const { transitions, lost, timeline, model } = problem;
  if (model.growth || !lost.some(({ classId }) => transitions.classes[classId]?.overwrites)) return undefined;
  const madeFrom = madeByLost(problem);
  const { levels } = timeline;
  const { classes } = transitions;
  const from = (state: number): number => madeFrom.get(state) ?? levels;
  // Whatever is not made is the initial state, so that all states are known from the beginning.
  const states = [0, ...madeFrom.keys()];
  let level = classes.length > MOST_CLASSES || madeFrom.size > MOST_STATES ? levels : 0;
  const inPassing: number[] = [];
  for (let classId = 0; classId < classes.length && level < levels; classId++) {
    let [possible, remade] = [levels, 0];
    for (const state of states) {
      const after = next(transitions, state, classId);
      if (after !== IMPOSSIBLE) possible = Math.min(possible, from(state));
      if (after !== IMPOSSIBLE && after !== state) remade = Math.max(remade, from(after));
    }
    inPassing.push(Math.max(possible, remade));
    level = Math.max(level, remade);
  }
  // What overwrites makes the same state of every other. Of the rest, all that it can do is known only if all states are.
  const detourFrom = classes.map(({ overwrites }, id) =>
    overwrites ? from(next(transitions, 0, id)) : level < levels ? (inPassing[id] as number) : levels,
  );
  return { madeFrom, detourFrom, level, stuck: stuckAfter(problem, madeFrom, level) };
}

/** Only by those that overwrite, and so do not ask what the state was. */
function madeByLost<S, I, O>({ lost, timeline, transitions }: Problem<S, I, O>): Map<number, number> {
  const madeFrom = new Map<number, number>();
  for (const { classId, ops } of lost) {
    if (!transitions.classes[classId]?.overwrites) continue;
    const after = next(transitions, 0, classId);
    const level = timeline.callLevel[ops[0] as number] as number;
    if (after !== IMPOSSIBLE) madeFrom.set(after, Math.min(madeFrom.get(after) ?? level, level));
  }
  return madeFrom;
}

/** Of what was called before `level`, nothing is known: it may have taken effect by then. */
function stuckAfter<S, I, O>(
  { timeline, transitions, classOf }: Problem<S, I, O>,
  madeFrom: ReadonlyMap<number, number>,
  level: number,
): number {
  const { levels, target, callLevel } = timeline;
  const isPossible = new Int8Array(transitions.classes.length).fill(-1); // -1: not known yet
  let leftInitial = levels; // the last level at which the object may still be in its initial state
  for (let at = level; at < levels; at++) {
    const op = target[at] as number;
    if ((callLevel[op] as number) < level) continue;
    const classId = classOf[op] as number;
    const isInitially = next(transitions, 0, classId) !== IMPOSSIBLE;
    if (!isInitially) leftInitial = Math.min(leftInitial, at);
    if (isPossible[classId] === -1) {
      const some = [...madeFrom.keys()].some((state) => next(transitions, state, classId) !== IMPOSSIBLE);
      isPossible[classId] = some ? 1 : 0;
    }
    if (isPossible[classId] === 0 && !(isInitially && (callLevel[op] as number) <= leftInitial)) return at;
  }
  return -1;
}
