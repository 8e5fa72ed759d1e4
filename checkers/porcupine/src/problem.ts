// One partition made ready for the search: its operations as classes, its timeline, the counters of its lost operations,
// and what can be foreseen of its reads. Much is thrown away here. A lost read never matters, nor does a
// lost operation that was called after the last return.

import type { Freedom } from './freedom.ts';
import { ints } from './ints.ts';
import { groupBy } from './lists.ts';
import { layOut, type Timeline } from './timeline.ts';
import { type Class, classify, makeTransitions, type Transitions } from './transitions.ts';
import type { Model, Operation } from './types.ts';

export interface Problem<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly timeline: Timeline;
  readonly transitions: Transitions<S, I, O>;
  readonly classOf: readonly number[];
  readonly lost: readonly LostClass[];
  /** By word of lost counters: the bits above the counters. */
  readonly guards: Int32Array;
  /** By the key of a state: the level of the last call of a due operation that needs it. See `Model.pin`. */
  readonly pins: ReadonlyMap<string | number, number> | undefined;
  readonly foresight: Foresight | undefined;
  /** Only where lost operations are not counted; see `relaxedSearch`. */
  readonly detours?: Freedom | undefined;
}

/** Lost operations of one class take effect in the order of their calls, so a counter says which of them did. */
export interface LostClass {
  readonly classId: number;
  /** In the order of their calls. */
  readonly ops: readonly number[];
  /** The level of the first call; no later class in the list has an earlier one. */
  readonly from: number;
  readonly word: number;
  readonly shift: number;
  /** The counter's bits, before the shift. */
  readonly mask: number;
}

/** For models with `growth`: which reads bind the state until something shrinks it. By level. */
export interface Foresight {
  /** Of the reads that are called later, the one that returns first; -1 if there is none. */
  readonly goal: Int32Array;
  /** The level at which the next operation is called that may shrink the state; the number of levels if there is none. */
  readonly nextShrink: Int32Array;
  /** The level of the first lost operation that may shrink the state: from there on it may do so at any time. */
  readonly lostShrink: number;
}

export interface PoseOptions {
  /**
   * Whether to use the model's `restrict`, `growth` and `pin`. Without them the search is slower, and what it reaches is exactly
   * what the model allows so far, whatever is read later.
   */
  readonly pruned: boolean;
  /** Whether to use `pin`. Default: as `pruned`. */
  readonly pinned?: boolean;
  /** Whether to use `overwrites`. It takes more configurations to find an order, and far fewer to see that there is none. */
  readonly unnoticed?: boolean;
  /** Operations that need not take effect although they returned: the history ends before they do. */
  readonly isCut?: (op: number) => boolean;
}

export function pose<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { pruned, pinned = pruned, unnoticed = pruned, isCut }: PoseOptions,
): Problem<S, I, O> {
  const asKnown = isCut
    ? operations.map((operation, op) => (isCut(op) ? { ...operation, return: undefined } : operation))
    : operations;
  const transitions = makeTransitions(model, pruned ? model.restrict?.(asKnown) : undefined);
  const classOf = classify(transitions, operations);
  const { classes } = transitions;
  const isReader = (op: number): boolean => (classes[classOf[op] as number] as Class<I, O>).readOnly;
  const isOverwriter = (op: number): boolean => (classes[classOf[op] as number] as Class<I, O>).overwrites;
  const timeline = layOut(asKnown, isReader, unnoticed ? isOverwriter : undefined);
  const { lost, guards } = countLost(timeline, classOf, isReader);
  const pins = pinned ? pinsOf(model, asKnown, timeline) : undefined;
  const foresight = pruned && model.growth ? foresee(timeline, classOf, classes) : undefined;
  return { model, operations, timeline, transitions, classOf, lost, guards, pins, foresight };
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

function foresee<I, O>(
  { levels, callLevel, returnLevel }: Timeline,
  classOf: readonly number[],
  classes: readonly Class<I, O>[],
): Foresight {
  const goal = ints(levels + 1, -1);
  const nextShrink = ints(levels + 1, levels);
  let lostShrink = levels;
  const sooner = (a: number, b: number): number =>
    a < 0 || (b >= 0 && (returnLevel[b] as number) < (returnLevel[a] as number)) ? b : a;
  // First of what is called at the very next level …
  for (let op = 0; op < classOf.length; op++) {
    const from = callLevel[op] as number;
    const isLost = returnLevel[op] === -1;
    const { readOnly, shrinks } = classes[classOf[op] as number] as Class<I, O>;
    if (shrinks && isLost) lostShrink = Math.min(lostShrink, from);
    if (shrinks && from > 0) nextShrink[from - 1] = from;
    if (readOnly && !isLost && from > 0) goal[from - 1] = sooner(goal[from - 1] as number, op);
  }
  // … then, backwards, at all later ones.
  for (let level = levels - 1; level >= 0; level--) {
    goal[level] = sooner(goal[level] as number, goal[level + 1] as number);
    nextShrink[level] = Math.min(nextShrink[level] as number, nextShrink[level + 1] as number);
  }
  return { goal, nextShrink, lostShrink };
}
