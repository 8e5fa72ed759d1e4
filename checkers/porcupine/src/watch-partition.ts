// One partition of a history that is watched: its operations under way, its frontier, and the returns that may have to be
// passed again. Everything that grows is cut back: returns to the oldest call under way, tables to what is still in use, and
// the operations kept for a counterexample to a window.

import { idOfClass, idOfState, makeTransitions } from './transitions.ts';
import type { Model, Operation } from './types.ts';
import {
  type Configuration,
  type Fold,
  type Level,
  type LostCount,
  MOST_SLOTS,
  type Pending,
  pass,
  supposedClass,
  VANISHED,
} from './watch-frontier.ts';
import { makeKeeper } from './watch-window.ts';

export type Part<S, I, O> = ReturnType<typeof makePart<S, I, O>>;

/** An operation under way. */
interface Handle<O> {
  /** Whether anything explains it; or why it was too much to find out. */
  return(output: O | undefined, time: number): boolean | string;
  lose(): void;
}

export interface Limits {
  readonly configurations: number;
  readonly window: number;
}

/** Tables are cut back when they have grown to twice what was in use the last time, and to this. */
const LEAST_CUT = 1024;

export function makePart<S, I, O>(
  model: Model<S, I, O>,
  key: string | undefined,
  limits: Limits,
  spend: (configurations: number) => void,
) {
  let tables = makeTransitions(model);
  let frontier: readonly Configuration[] = [{ state: idOfState(tables, model.init), taken: 0, used: [] }];
  let before = frontier;
  /** The returns from number `first` on. */
  let levels: Level[] = [];
  let first = 0;
  let folds: Fold[] = [];
  let lost: readonly LostCount[] = [];
  const underWay = new Set<Pending>();
  const slots: boolean[] = []; // whether each is in use
  let cutAt = LEAST_CUT;
  const keeper = makeKeeper<S, I, O>(model.init, limits.window);

  return {
    key,
    call(index: number, process: Operation['process'], input: I, call: number): Handle<O> {
      const slot = slots.includes(false) ? slots.indexOf(false) : slots.length;
      const classId = supposedClass(tables, input);
      const pending = { slot, since: first + levels.length, classId, due: Number.POSITIVE_INFINITY };
      slots[slot] = true;
      underWay.add(pending);
      const record = { index, operation: { process, input, call } as Operation<I, O> };
      keeper.add(record);
      return {
        return(output, time) {
          record.operation = { process, input, call, output, return: time };
          return passReturn(pending, idOfClass(tables, input, output));
        },
        lose: () => lose(pending),
      };
    },
    kept: keeper.kept,
    /** Those that were possible before the last return. */
    states: () => statesOf(before),
    size: () => ({
      configurations: frontier.length + levels.reduce((sum, level) => sum + level.before.length, 0),
      returns: levels.length,
      operations: underWay.size + (keeper.kept()?.records.length ?? 0),
      states: tables.states.length,
      classes: tables.classes.length,
    }),
  };

  function passReturn(pending: Pending, classId: number): boolean | string {
    if (slots.length > MOST_SLOTS) return `more than ${MOST_SLOTS} operations were under way at once`;
    // If it did not do what was supposed, the returns since its call are passed again.
    const from = classId === pending.classId ? levels.length : pending.since - first;
    if (from < 0) return `an operation returned more than ${limits.window} returns after its call`;
    pending.due = first + levels.length;
    pending.classId = classId;
    levels.push({ before: frontier, folds, lost, underWay: [...underWay], target: pending });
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
    if (classId !== VANISHED) {
      const known = lost.findIndex((its) => its.classId === classId);
      const lostClass = known < 0 ? lost.length : known;
      lost = lost.toSpliced(lostClass, 1, { classId, count: (lost[lostClass]?.count ?? 0) + 1 });
      folds.push({ slot, lostClass });
    }
    release(pending);
  }

  /** It is no longer under way, and what was kept for its sake can go. */
  function release(pending: Pending): void {
    underWay.delete(pending);
    slots[pending.slot] = false;
    let oldest = first + levels.length;
    for (const { since } of underWay) oldest = Math.min(oldest, since);
    oldest = Math.max(oldest, first + levels.length - limits.window);
    // Not one by one: to cut off the first means to copy the rest.
    if (2 * (oldest - first) >= levels.length) {
      levels = levels.slice(oldest - first);
      first = oldest;
    }
    if (underWay.size === 0) {
      slots.length = 0;
      if (lost.length === 0) keeper.mark(statesOf(frontier));
    }
    if (tables.states.length + tables.classes.length > cutAt) cutTables();
  }

  function statesOf(configurations: readonly Configuration[]): S[] {
    return [...new Set(configurations.map(({ state }) => state))].map((state) => tables.states[state] as S);
  }

  /** New tables with only what is in use. */
  function cutTables(): void {
    const old = tables;
    tables = makeTransitions(model);
    const renew = (configurations: readonly Configuration[]): readonly Configuration[] =>
      configurations.map((one) => ({ ...one, state: idOfState(tables, old.states[one.state] as S) }));
    const classOf = (classId: number): number => {
      const its = old.classes[classId];
      return its === undefined ? VANISHED : idOfClass(tables, its.input, its.output);
    };
    const pendings = new Set<Pending>(underWay);
    for (const level of levels) for (const one of level.underWay) pendings.add(one);
    for (const one of pendings) one.classId = classOf(one.classId);
    const renewLost = (counts: readonly LostCount[]): readonly LostCount[] =>
      counts.map(({ classId, count }) => ({ classId: classOf(classId), count }));
    levels = levels.map((level) => ({ ...level, before: renew(level.before), lost: renewLost(level.lost) }));
    lost = renewLost(lost);
    frontier = renew(frontier);
    before = renew(before);
    cutAt = Math.max(LEAST_CUT, 2 * (tables.states.length + tables.classes.length));
  }
}
