// One partition of the online checker: its in-flight operations, its frontier, and the returns that may need replaying.
// Memory stays bounded: returns are kept only back to the oldest in-flight call, tables are compacted, and only a
// window of operations is kept for the counterexample.

import { idOfClass, idOfState, makeTransitions, type Transitions } from '../search/transitions.ts';
import type { Model, Operation } from '../types.ts';
import {
  assumedClass,
  type Configuration,
  type Fold,
  IRRELEVANT,
  type Level,
  type LostCount,
  MAX_SLOTS,
  type Pending,
  pass,
} from './frontier.ts';
import { makeWindow } from './window.ts';

export type Part<S, I, O> = ReturnType<typeof makePart<S, I, O>>;

/** An operation in flight. */
interface Handle<O> {
  /** Returns whether the history is still linearizable, or a description of the limit that was reached. */
  return(output: O | undefined, time: number): boolean | string;
  lose(): void;
}

export interface Limits {
  readonly configurations: number;
  readonly window: number;
}

/** Tables are compacted when they have doubled since the last compaction and exceed this size. */
const MIN_COMPACTION_SIZE = 1024;

export function makePart<S, I, O>(
  model: Model<S, I, O>,
  key: string | undefined,
  limits: Limits,
  spend: (configurations: number) => void,
) {
  let tables = makeTransitions(model);
  let frontier: readonly Configuration[] = [{ state: idOfState(tables, model.init), taken: 0, used: [] }];
  let before = frontier;
  /** The returns from index `first` on. */
  let levels: Level[] = [];
  let first = 0;
  let folds: Fold[] = [];
  let lost: readonly LostCount[] = [];
  const inFlight = new Set<Pending>();
  const slots: boolean[] = []; // true if in use
  let compactAt = MIN_COMPACTION_SIZE;
  const recent = makeWindow<S, I, O>(model.init, limits.window);

  return {
    key,
    call(index: number, process: Operation['process'], input: I, call: number): Handle<O> {
      const slot = slots.includes(false) ? slots.indexOf(false) : slots.length;
      const classId = assumedClass(tables, input);
      const pending = { slot, since: first + levels.length, classId, due: Number.POSITIVE_INFINITY };
      slots[slot] = true;
      inFlight.add(pending);
      const record = { index, operation: { process, input, call } as Operation<I, O> };
      recent.add(record);
      return {
        return(output, time) {
          record.operation = { process, input, call, output, return: time };
          return passReturn(pending, idOfClass(tables, input, output));
        },
        lose: () => lose(pending),
      };
    },
    kept: recent.kept,
    /** The possible states before the last return. */
    states: () => statesOf(before),
    size: () => ({
      configurations: frontier.length + levels.reduce((sum, level) => sum + level.before.length, 0),
      returns: levels.length,
      operations: inFlight.size + (recent.kept()?.records.length ?? 0),
      states: tables.states.length,
      classes: tables.classes.length,
    }),
  };

  function passReturn(pending: Pending, classId: number): boolean | string {
    if (slots.length > MAX_SLOTS) return `more than ${MAX_SLOTS} operations were in flight at once`;
    // If the output differs from the assumed one, replay the returns since the call.
    const from = classId === pending.classId ? levels.length : pending.since - first;
    if (from < 0) return `an operation returned more than ${limits.window} returns after its call`;
    pending.due = first + levels.length;
    pending.classId = classId;
    levels.push({ before: frontier, folds, lost, inFlight: [...inFlight], target: pending });
    folds = [];
    frontier = (levels[from] as Level).before;
    for (const level of levels.slice(from)) {
      before = frontier;
      level.before = before;
      const after = pass(tables, level, limits.configurations, spend);
      if (after === undefined) return `more than ${limits.configurations} configurations at one return`;
      frontier = after;
      if (after.length === 0) return false;
    }
    release(pending);
    return true;
  }

  function lose(pending: Pending): void {
    const { slot, classId } = pending;
    if (classId !== IRRELEVANT) {
      const known = lost.findIndex((entry) => entry.classId === classId);
      const lostClass = known < 0 ? lost.length : known;
      lost = lost.toSpliced(lostClass, 1, { classId, count: (lost[lostClass]?.count ?? 0) + 1 });
      folds.push({ slot, lostClass });
    }
    release(pending);
  }

  /** Ends an in-flight operation and drops the levels that only it needed. */
  function release(pending: Pending): void {
    inFlight.delete(pending);
    slots[pending.slot] = false;
    let oldest = first + levels.length;
    for (const { since } of inFlight) oldest = Math.min(oldest, since);
    oldest = Math.max(oldest, first + levels.length - limits.window);
    // Drop levels in batches, because each drop copies the rest.
    if (2 * (oldest - first) >= levels.length) {
      levels = levels.slice(oldest - first);
      first = oldest;
    }
    if (inFlight.size === 0) {
      slots.length = 0;
      if (lost.length === 0) recent.mark(statesOf(frontier));
    }
    if (tables.states.length + tables.classes.length > compactAt) compactTables();
  }

  function statesOf(configurations: readonly Configuration[]): S[] {
    return [...new Set(configurations.map(({ state }) => state))].map((state) => tables.states[state] as S);
  }

  /** Rebuilds the tables with only the states and classes that are still referenced. */
  function compactTables(): void {
    const old = tables;
    tables = makeTransitions(model);
    const { remap, classOf, remapLost } = translator(old, tables);
    const pendings = new Set<Pending>(inFlight);
    for (const level of levels) for (const pending of level.inFlight) pendings.add(pending);
    for (const pending of pendings) pending.classId = classOf(pending.classId);
    levels = levels.map((level) => ({ ...level, before: remap(level.before), lost: remapLost(level.lost) }));
    lost = remapLost(lost);
    frontier = remap(frontier);
    before = remap(before);
    compactAt = Math.max(MIN_COMPACTION_SIZE, 2 * (tables.states.length + tables.classes.length));
  }
}

/** Translates state and class ids from `old` to `tables`, adding them to `tables` as needed. */
function translator<S, I, O>(old: Transitions<S, I, O>, tables: Transitions<S, I, O>) {
  const remap = (configurations: readonly Configuration[]): readonly Configuration[] =>
    configurations.map((item) => ({ ...item, state: idOfState(tables, old.states[item.state] as S) }));
  const classOf = (classId: number): number => {
    const opClass = old.classes[classId];
    return opClass === undefined ? IRRELEVANT : idOfClass(tables, opClass.input, opClass.output);
  };
  const remapLost = (counts: readonly LostCount[]): readonly LostCount[] =>
    counts.map(({ classId, count }) => ({ classId: classOf(classId), count }));
  return { remap, classOf, remapLost };
}
