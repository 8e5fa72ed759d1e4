// Prepares one partition for the search: operation classes, timeline, counters for lost operations, and lookahead. Lost
// reads and lost operations called after the last return are dropped, because they cannot affect the verdict.

import type { Model, Operation } from '../types.ts';
import { ints } from '../util/ints.ts';
import { groupBy } from '../util/lists.ts';
import type { Saturation } from './saturation.ts';
import { buildTimeline, type Timeline } from './timeline.ts';
import { type Class, classify, makeTransitions, type Transitions } from './transitions.ts';

export interface Problem<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly timeline: Timeline;
  readonly transitions: Transitions<S, I, O>;
  readonly classOf: readonly number[];
  readonly lost: readonly LostClass[];
  /** By counter word: the guard bit above each counter. */
  readonly guards: Int32Array;
  /** By state key: the level of the last call of a completed operation that needs the state. See `Model.pin`. */
  readonly pins: ReadonlyMap<string | number, number> | undefined;
  readonly lookahead: Lookahead | undefined;
  /** Set only in the relaxed search. See `relaxedSearch`. */
  readonly detours?: Saturation | undefined;
}

/** Lost operations of one class take effect in call order, so a counter identifies those that did. */
export interface LostClass {
  readonly classId: number;
  /** In call order. */
  readonly ops: readonly number[];
  /** The level of the first call. `Problem.lost` is sorted by it. */
  readonly from: number;
  readonly word: number;
  readonly shift: number;
  /** The counter's bits, before the shift. */
  readonly mask: number;
}

/** For models with `growth`: the later reads that constrain the state until something shrinks it. Indexed by level. */
export interface Lookahead {
  /** Among the reads called later, the one that returns first, or -1. */
  readonly goal: Int32Array;
  /** The level of the next call that may shrink the state, or the number of levels if there is none. */
  readonly nextShrink: Int32Array;
  /** The level of the first lost operation that may shrink the state. It can take effect at any later time. */
  readonly lostShrink: number;
}

export interface ProblemOptions {
  /**
   * Whether to use the model's `restrict`, `growth` and `pin`. Without them the search is slower, but reaches exactly
   * the configurations that are legal so far, regardless of later reads.
   */
  readonly pruned: boolean;
  /** Whether to use `pin`. Default: the value of `pruned`. */
  readonly pinned?: boolean;
  /**
   * Whether to track hidden writes: writes that were overwritten before any operation observed them (see
   * `Model.overwrites`). It takes more configurations to find a linearization and far fewer to refute one. Default: the
   * value of `pruned`.
   */
  readonly hiddenWrites?: boolean;
  /** Selects operations that are optional because the prefix ends before they return. */
  readonly isCut?: (op: number) => boolean;
}

export function buildProblem<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { pruned, pinned = pruned, hiddenWrites = pruned, isCut }: ProblemOptions,
): Problem<S, I, O> {
  const asKnown = isCut
    ? operations.map((operation, op) => (isCut(op) ? { ...operation, return: undefined } : operation))
    : operations;
  const transitions = makeTransitions(model, pruned ? model.restrict?.(asKnown) : undefined);
  const classOf = classify(transitions, operations);
  const { classes } = transitions;
  const isReader = (op: number): boolean => (classes[classOf[op] as number] as Class<I, O>).readOnly;
  const isOverwriter = (op: number): boolean => (classes[classOf[op] as number] as Class<I, O>).overwrites;
  const timeline = buildTimeline(asKnown, isReader, hiddenWrites ? isOverwriter : undefined);
  const { lost, guards } = countLost(timeline, classOf, isReader);
  const pins = pinned ? pinsOf(model, asKnown, timeline) : undefined;
  const lookahead = pruned && model.growth ? buildLookahead(timeline, classOf, classes) : undefined;
  return { model, operations, timeline, transitions, classOf, lost, guards, pins, lookahead };
}

function countLost(timeline: Timeline, classOf: readonly number[], isReader: (op: number) => boolean) {
  const { levels, callLevel, returnLevel } = timeline;
  const byCall = classOf
    .map((_, op) => op)
    .filter((op) => returnLevel[op] === -1 && (callLevel[op] as number) < levels && !isReader(op))
    .sort((a, b) => (callLevel[a] as number) - (callLevel[b] as number));
  let word = 0;
  let shift = 0;
  const guards: number[] = [];
  const lost: LostClass[] = [];
  for (const [classId, ops] of groupBy(byCall, (op) => classOf[op] as number)) {
    const bits = 32 - Math.clz32(ops.length);
    if (shift + bits + 1 > 32) {
      word++;
      shift = 0;
    }
    lost.push({ classId, ops, from: callLevel[ops[0] as number] as number, word, shift, mask: (1 << bits) - 1 });
    guards[word] = (guards[word] ?? 0) | (1 << (shift + bits));
    shift += bits + 1;
  }
  return { lost, guards: new Int32Array(guards) };
}

function pinsOf<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[], timeline: Timeline) {
  const pin = model.pin?.(operations);
  if (pin === undefined) return undefined;
  const pins = new Map<string | number, number>();
  operations.forEach(({ input, output, return: returned }, op) => {
    const key = returned === undefined ? undefined : pin(input, output);
    if (key !== undefined) pins.set(key, Math.max(pins.get(key) ?? -1, timeline.callLevel[op] as number));
  });
  return pins;
}

function buildLookahead<I, O>(
  { levels, callLevel, returnLevel }: Timeline,
  classOf: readonly number[],
  classes: readonly Class<I, O>[],
): Lookahead {
  const goal = ints(levels + 1, -1);
  const nextShrink = ints(levels + 1, levels);
  let lostShrink = levels;
  const sooner = (a: number, b: number): number =>
    a < 0 || (b >= 0 && (returnLevel[b] as number) < (returnLevel[a] as number)) ? b : a;
  // First consider the calls at the next level only.
  for (let op = 0; op < classOf.length; op++) {
    const from = callLevel[op] as number;
    const isLost = returnLevel[op] === -1;
    const { readOnly, shrinks } = classes[classOf[op] as number] as Class<I, O>;
    if (shrinks && isLost) lostShrink = Math.min(lostShrink, from);
    if (shrinks && from > 0) nextShrink[from - 1] = from;
    if (readOnly && !isLost && from > 0) goal[from - 1] = sooner(goal[from - 1] as number, op);
  }
  // Then propagate backwards from all later levels.
  for (let level = levels - 1; level >= 0; level--) {
    goal[level] = sooner(goal[level] as number, goal[level + 1] as number);
    nextShrink[level] = Math.min(nextShrink[level] as number, nextShrink[level + 1] as number);
  }
  return { goal, nextShrink, lostShrink };
}
