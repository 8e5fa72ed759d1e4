// Saturation: the point from which lost operations can produce every state, assuming (as the relaxed search does) that
// each can take effect any number of times after its call. With few distinct values this happens after a few thousand
// operations. From there a linear scan can refute: it looks for an operation that no state allows, or one that needs
// the initial state after that state was left.
import type { Problem } from './problem.ts';
import { IMPOSSIBLE, next } from './transitions.ts';

export interface Saturation {
  /** By state: the first level at which a lost write can produce it. */
  readonly writableFrom: ReadonlyMap<number, number>;
  /**
   * By class: the first level at which it can take effect on a detour through a state of `writableFrom` and back. Every
   * state that it produces must be in `writableFrom` too. Otherwise, taking it early as a no-op would rule out a
   * linearization in which it alone produces some state (a compare-and-set with an unobserved output).
   */
  readonly detourFrom: readonly number[];
  /**
   * The first level at which lost writes can produce every reachable state, or the number of levels if there is none.
   */
  readonly level: number;
  /** The first level from `level` on whose operation cannot be linearized, or -1. */
  readonly stuck: number;
}

/** With more states than this, there is unlikely to be a lost write for each. */
const MAX_STATES = 32;
const MAX_CLASSES = 4096;

/** Returns `undefined` if no lost operation overwrites, or if the number of states is unbounded (lost appends). */
export function findSaturation<S, I, O>(problem: Problem<S, I, O>): Saturation | undefined {
  const { transitions, lost, timeline, model } = problem;
  if (model.growth || !lost.some(({ classId }) => transitions.classes[classId]?.overwrites)) return undefined;
  const writableFrom = writableByLost(problem);
  const { levels } = timeline;
  const { classes } = transitions;
  const from = (state: number): number => writableFrom.get(state) ?? levels;
  // Only the initial state may lack a lost write, so this list is complete if saturation is reached.
  const states = [0, ...writableFrom.keys()];
  let level = classes.length > MAX_CLASSES || writableFrom.size > MAX_STATES ? levels : 0;
  const detourLevels: number[] = [];
  for (let classId = 0; classId < classes.length && level < levels; classId++) {
    let [possible, restorable] = [levels, 0];
    for (const state of states) {
      const after = next(transitions, state, classId);
      if (after !== IMPOSSIBLE) possible = Math.min(possible, from(state));
      if (after !== IMPOSSIBLE && after !== state) restorable = Math.max(restorable, from(after));
    }
    detourLevels.push(Math.max(possible, restorable));
    level = Math.max(level, restorable);
  }
  // An overwrite gives the same result in every state. The effect of other classes is known only if all states are.
  const detourFrom = classes.map(({ overwrites }, id) =>
    overwrites ? from(next(transitions, 0, id)) : level < levels ? (detourLevels[id] as number) : levels,
  );
  return { writableFrom, detourFrom, level, stuck: stuckAfter(problem, writableFrom, level) };
}

/** Considers only overwrites, because they are legal in every state. */
function writableByLost<S, I, O>({ lost, timeline, transitions }: Problem<S, I, O>): Map<number, number> {
  const writableFrom = new Map<number, number>();
  for (const { classId, ops } of lost) {
    if (!transitions.classes[classId]?.overwrites) continue;
    const after = next(transitions, 0, classId);
    const level = timeline.callLevel[ops[0] as number] as number;
    if (after !== IMPOSSIBLE) writableFrom.set(after, Math.min(writableFrom.get(after) ?? level, level));
  }
  return writableFrom;
}

/** Skips operations called before `level`, which may already have taken effect. */
function stuckAfter<S, I, O>(
  { timeline, transitions, classOf }: Problem<S, I, O>,
  writableFrom: ReadonlyMap<number, number>,
  level: number,
): number {
  const { levels, target, callLevel } = timeline;
  const isPossible = new Int8Array(transitions.classes.length).fill(-1); // -1: not known yet
  let leftInitial = levels; // the last level at which the object may still be in its initial state
  for (let at = level; at < levels; at++) {
    const op = target[at] as number;
    if ((callLevel[op] as number) < level) continue;
    const classId = classOf[op] as number;
    const isLegalInitially = next(transitions, 0, classId) !== IMPOSSIBLE;
    if (!isLegalInitially) leftInitial = Math.min(leftInitial, at);
    if (isPossible[classId] === -1) {
      const isAllowed = [...writableFrom.keys()].some((state) => next(transitions, state, classId) !== IMPOSSIBLE);
      isPossible[classId] = isAllowed ? 1 : 0;
    }
    if (isPossible[classId] === 0 && !(isLegalInitially && (callLevel[op] as number) <= leftInitial)) return at;
  }
  return -1;
}
