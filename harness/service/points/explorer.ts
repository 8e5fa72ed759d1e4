/** Keeps track of which points are tried and how they end, over all runs of a test of any kind. */

import { formatDuration } from '../../core/measure/format.ts';
import { milliseconds } from '../../core/model/define.ts';
import type { History } from '../../core/model/types.ts';
import { type Checker, measured, together, unknown, type Verdict, valid } from '../../core/model/verdict.ts';
import {
  type ExploreOptions,
  type Explorer,
  type PointInfo,
  type PointResult,
  pointTotals,
  type Sweep,
  withPoints,
} from '../../core/test/points.ts';
import type { Application } from '../actions/workload.ts';
import { actionsNamed } from './actions.ts';
import type { TestKind, Tracker } from './kind.ts';

/** Taken early, because during a simulated run the global one gives virtual time. */
const realNow = performance.now.bind(performance);

export function createExplorer(
  kind: TestKind,
  application: Application,
  checkers: readonly Checker[],
  options: ExploreOptions,
): Explorer {
  const { named = [], most, budget, list = false, keepGoing = false, isOwn } = options;
  const actions = actionsNamed(options.actions ?? [...application.actions.keys()], application);
  const selection = { ...options, actions };
  const isLeftOut = ({ action }: PointInfo): boolean => application.actions.has(action) && !actions.includes(action);
  const results = new Map<string, PointResult>();
  let account: Omit<Sweep, 'points'> = { partial: false, account: [], notes: [], details: {} };
  /** The points of the earlier runs and of this one. */
  let chosen: readonly string[] = [];
  let isShortened = named.length > 0 || actions.length < application.actions.size;
  let startedAt: number | undefined;
  /** Set when the budget has run out. */
  let cut: string | undefined;
  let run: { points: string[]; passed: string[]; stoppedAt?: string } = { points: [], passed: [] };
  const isOpen = (id: string): boolean => results.get(id)?.outcome === 'SKIPPED';
  const update = (id: string, change: Partial<PointResult>): void =>
    void results.set(id, { ...(results.get(id) as PointResult), ...change });

  function hasTime(): boolean {
    const spent = milliseconds(Math.round(realNow() - (startedAt ?? 0)));
    if (budget === undefined || spent < budget) return true;
    isShortened = true;
    const when = chosen.every(isOpen)
      ? `during start-up and discovery, which took ${formatDuration(spent)}`
      : 'before the last point';
    cut = `The time budget of ${formatDuration(budget)} ran out ${when}: raise --budget to try the rest`;
    return false;
  }

  function* inTime<Point extends PointInfo>(points: readonly Point[]): Iterable<Point> {
    for (const point of points) {
      if (!hasTime()) return;
      run.points.push(point.id);
      yield point;
    }
  }

  const tracker: Tracker = {
    choose(wanted, all) {
      const own = wanted.filter((point) => isOwn(point.id) && !isLeftOut(point));
      const shown = list ? own.slice(0, most) : own;
      for (const { id, action, call, fault, window } of all.filter((point) => shown.includes(point))) {
        if (!results.has(id)) results.set(id, { id, action, call, fault, window, outcome: 'SKIPPED' });
      }
      if (list) return [];
      const tried = [...results.keys()].filter((id) => !isOpen(id));
      const left = own.filter(({ id }) => isOpen(id)).slice(0, most === undefined ? most : most - tried.length);
      chosen = [...tried, ...left.map(({ id }) => id)];
      isShortened ||= own.some(({ id }) => !chosen.includes(id));
      return inTime(left);
    },
    status(text, point) {
      const position = point && `[${chosen.indexOf(point.id) + 1}/${chosen.length}] ${point.window}`;
      options.status([position, text].filter(Boolean).join(': '), !/^wa(it|tch)ing for/.test(text));
    },
    tried({ id }, { holds, failure, doubt, evidence }, duration) {
      if (!holds) run.stoppedAt = id;
      const took = { evidence, milliseconds: Math.round(duration / 1e6) };
      if (failure !== undefined) return update(id, { outcome: 'FAIL', because: failure, ...took });
      const because = holds ? doubt : 'an invariant did not hold, but the fault is not known to be the cause';
      if (because === undefined) run.passed.push(id);
      const ending =
        because === undefined ? ({ outcome: 'PASS' } as const) : ({ outcome: 'INCONCLUSIVE', because } as const);
      update(id, { ...ending, ...took });
    },
    counted(counted) {
      account = counted;
    },
    isShortened: () => isShortened,
  };
  const driver = kind.driver(application, selection, tracker);
  const sweep = (): Sweep => ({
    ...account,
    partial: account.partial || isShortened || [...results.keys()].some(isOpen),
    points: [...results.values()],
    notes: [...account.notes, ...(cut === undefined ? [] : [cut])],
    ...(list && { isListing: true }),
  });

  return {
    begin() {
      startedAt ??= realNow();
      run = { points: [], passed: [] };
      return async (controls) => {
        const doubts = await driver(controls);
        // Without a single point, there is no evidence for a pass.
        return cut !== undefined && chosen.every(isOpen)
          ? [...doubts, 'the time budget left no time for a point']
          : doubts;
      };
    },
    repeat: () =>
      kind.driver(application, selection, {
        choose: (wanted) => run.points.flatMap((id) => wanted.find((point) => point.id === id) ?? []),
        status() {},
        tried() {},
        counted() {},
        isShortened: tracker.isShortened,
      }),
    end({ verdicts: found, history }) {
      const { passed, stoppedAt } = run;
      const verdicts = withPoints(found, history);
      const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
      const undecided = whyUndecided(checkers, verdicts, history, stoppedAt);
      if (undecided !== undefined) for (const id of passed) update(id, { outcome: 'INCONCLUSIVE', because: undecided });
      for (const { point, because } of anomalies.toReversed()) {
        if (point !== undefined) update(point, { outcome: 'FAIL', because });
      }
      const isOthers = anomalies.length > 0 && anomalies.every(({ point = stoppedAt }) => point !== stoppedAt);
      if (stoppedAt !== undefined && isOthers)
        update(stoppedAt, { outcome: 'SKIPPED', because: 'an earlier point failed late' });
      const summary = [`${pointTotals(sweep())}.`, ...account.account, ...sweep().notes.map((note) => `${note}.`)];
      return [...verdicts, measured((together(found) === 'unknown' ? unknown : valid)('coverage', summary.join(' ')))];
    },
    hasNext: () => keepGoing && run.stoppedAt !== undefined && chosen.some(isOpen) && hasTime(),
    sweep,
  };
}

/** Why a checker says nothing about the points before the one that ended the run, which may have left it unreadable. */
function whyUndecided(
  checkers: readonly Checker[],
  verdicts: readonly Verdict[],
  history: History,
  stoppedAt: string | undefined,
): string | undefined {
  const keys = history.faults.flatMap(({ options }) =>
    options.point === stoppedAt && Array.isArray(options.keys) ? options.keys : [],
  );
  const end = history.operations.findIndex(({ key }) => keys.includes(key));
  const before = { ...history, operations: history.operations.slice(0, end) };
  const wasValid = ({ checker }: Verdict): boolean => {
    try {
      return end >= 0 && checkers.find(({ name }) => name === checker)?.check(before).valid === 'valid';
    } catch {
      // Its verdict already reports the error.
      return false;
    }
  };
  return verdicts.find((verdict) => verdict.valid === 'unknown' && !wasValid(verdict))?.summary;
}
