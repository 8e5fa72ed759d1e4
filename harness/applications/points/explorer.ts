/** Gives the suite the runs of a test of points, and applies the checkers' verdicts to its points. */

import type { History } from '../../core/model/types.ts';
import { type Checker, measured, together, unknown, type Verdict, valid } from '../../core/model/verdict.ts';
import { type ExploreOptions, type Explorer, pointTotals, type Sweep, withPoints } from '../../core/test/points.ts';
import type { TestedApplication } from './application.ts';
import type { Entrant } from './course.ts';
import { runPoints } from './drive.ts';
import { Ledger } from './ledger.ts';
import { actionsNamed, actionsOf } from './plan/selection.ts';
import type { PointTest } from './run.ts';
import { repeaterOf } from './run-record.ts';

interface PointExplorer extends Explorer {
  /** Begins this test's part in a run. */
  enter(): Entrant & { readonly supervisor: Ledger };
}

const unplannedNote =
  'The other schedules, such as those for limits and caches, were not all planned. To try one alone, name it: --point <step>/at-limit';

/** @throws HarnessError if the selection cannot apply */
export function createExplorer(
  test: PointTest,
  application: TestedApplication,
  checkers: readonly Checker[],
  options: ExploreOptions,
): PointExplorer {
  const { named = [], actions: given } = options;
  // The steps of a suite are known only once it has been recorded, so its stages apply the selection.
  const actions = application.suite
    ? undefined
    : named.length > 0
      ? actionsOf(named, application)
      : actionsNamed(given ?? [...application.actions.keys()], application);
  const selection = { ...options, ...(actions && { actions }) };
  const omitsActions = actions ? actions.length < application.actions.size : given !== undefined;
  const ledger = new Ledger(options, actions, named.length > 0 || omitsActions);
  const goesOn = (): boolean =>
    ledger.run.isDisplaced === true ||
    (options.keepGoing === true && current === test && ledger.run.isViolated === true && ledger.hasMore());
  let current = test;
  const enter: PointExplorer['enter'] = () => {
    const [id = '', stages] = goesOn() ? [] : ([...ledger.postponed][0] ?? []);
    ledger.postponed.delete(id);
    current = stages ? { ...test, stages } : test;
    ledger.beginRun(stages === undefined);
    return { test: current, selection, supervisor: ledger };
  };
  function sweepOf(): Sweep {
    const sweep = ledger.sweep();
    const lacksLimits =
      test.name === 'races' && !application.suite && !options.list && sweep.hasUnplanned && ledger.isShortened();
    return lacksLimits ? { ...sweep, notes: [...sweep.notes, unplannedNote] } : sweep;
  }
  return {
    reserve: application.suite?.reserve,
    enter,
    begin(others = []) {
      const entrants = [enter(), ...others.map((other) => (other as PointExplorer).enter())];
      return async (controls) => {
        for (const { supervisor } of entrants) supervisor.started();
        const reasons = await runPoints(entrants, application, controls);
        for (const [index, { supervisor }] of entrants.entries()) supervisor.endRun(reasons[index] ?? []);
        return others.length > 0 ? [] : ledger.run.doubts;
      };
    },
    share: () => ledger.run,
    repeat: () => async (controls) =>
      (
        await runPoints(
          [{ test: current, selection, supervisor: repeaterOf(ledger.run, ledger.isShortened) }],
          application,
          controls,
        )
      ).flat(),
    end({ verdicts: found, history }) {
      const { passed, stoppedAt } = ledger.run;
      const verdicts = withPoints(found, history);
      const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
      const undecided = whyUndecided(checkers, verdicts, history, stoppedAt);
      if (undecided !== undefined)
        for (const id of passed) ledger.update(id, { outcome: 'INCONCLUSIVE', because: undecided });
      for (const { point, because } of anomalies.toReversed()) {
        if (point !== undefined) ledger.update(point, { outcome: 'FAIL', because });
      }
      const isOthers = anomalies.length > 0 && anomalies.every(({ point = stoppedAt }) => point !== stoppedAt);
      if (stoppedAt !== undefined && isOthers)
        ledger.update(stoppedAt, { outcome: 'SKIPPED', because: 'an earlier point failed late' });
      if (options.keepGoing) for (const anomaly of anomalies) ledger.announce(anomaly);
      const sweep = sweepOf();
      const summary = [`${pointTotals(sweep)}.`, ...sweep.account, ...sweep.notes.map((note) => `${note}.`)];
      return [...verdicts, measured((together(found) === 'unknown' ? unknown : valid)('coverage', summary.join(' ')))];
    },
    hasNext: () =>
      ledger.run.isDisplaced === true ||
      ((goesOn() || (ledger.postponed.size > 0 && (options.keepGoing || !ledger.run.isViolated))) &&
        ledger.hasTimeForRun()),
    sweep: sweepOf,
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
