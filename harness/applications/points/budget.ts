/** Ends whatever a run is doing when its time budget runs out. */

import type { Calls } from '../../core/faults/cluster.ts';
import { counted, formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { Evidence, Nanos } from '../../core/model/types.ts';
import type { TestedApplication } from './application.ts';
import type { Supervisor } from './run.ts';

export class OutOfTime extends Error {}

const healPollInterval = seconds(0.25);
/** A suite may take this share of the budget, and after a slow start, this share of the rest. */
const suiteShare = { ofBudget: 0.5, ofRest: 0.75 };

/** From the end of the budget on, `sleep` throws, and so does the heal of a trap. */
export function withinBudget(
  controls: Controls,
  supervisor: Supervisor,
): { readonly controls: Controls; throwIfInterrupted(): void } {
  // The budget is real time, which must not change a simulated run.
  const isSimulated = controls.recorder.soFar().header.world === 'sim';
  let isInterrupted = false;
  function throwIfInterrupted(): void {
    if (isInterrupted) throw new OutOfTime();
  }
  async function sleep(duration: Nanos): Promise<void> {
    throwIfInterrupted();
    const allowed = isSimulated ? duration : Math.min(duration, supervisor.timeLeft?.() ?? duration);
    await controls.sleep(allowed);
    isInterrupted ||= allowed < duration || supervisor.interrupts?.() === true;
    throwIfInterrupted();
  }
  async function inTime<Result>(pending: Promise<Result>): Promise<Result> {
    const settled = Promise.allSettled([pending]);
    while (!(await Promise.race([settled, sleep(healPollInterval)]))) throwIfInterrupted();
    return pending;
  }
  const { cluster } = controls;
  const hasDeadline = !isSimulated && Number.isFinite(supervisor.timeLeft?.());
  const calls = hasDeadline && cluster.calls && withHealsThrough(inTime, cluster.calls);
  return { controls: { ...controls, sleep, cluster: calls ? { ...cluster, calls } : cluster }, throwIfInterrupted };
}

/** The heal of a kill waits for the container's start, without a sleep. */
const withHealsThrough = (wait: (heal: Promise<Evidence>) => Promise<Evidence>, calls: Calls): Calls => ({
  ...calls,
  async trap(wanted) {
    const trap = await calls.trap(wanted);
    return { ...trap, sprung: trap.sprung.then((hit) => ({ ...hit, heal: () => wait(hit.heal()) })) };
  },
});

export function withSuiteLimit(
  application: TestedApplication,
  budget: Nanos | undefined,
  supervisor: Supervisor,
): TestedApplication {
  const { suite } = application;
  if (suite === undefined || budget === undefined) return application;
  const limit = (): Nanos => {
    const exact = Math.min(suiteShare.ofBudget * budget, suiteShare.ofRest * (supervisor.timeLeft?.() ?? budget));
    return seconds(Math.round(exact / seconds(1)));
  };
  return { ...application, suite: { record: (controls, watch) => suite.record(controls, watch, limit()) } };
}

interface Times {
  readonly budget: Nanos;
  readonly elapsed: Nanos;
  /** Since the first point began, without the time that the budget does not count. */
  readonly onPoints: Nanos | undefined;
}

/** How far a test has come. */
export interface Tally {
  readonly unit: 'point' | 'state';
  readonly tried: number;
  readonly left: number;
}

/** Says that the budget ran out, and what the rest would take. */
export function budgetNote(
  { budget, elapsed, onPoints }: Times,
  { unit, tried, left }: Tally,
  hasUnplanned: boolean,
): string {
  const start = `The time budget of ${formatDuration(budget)} ran out`;
  if (onPoints === undefined) return `${start} before the first point: raise --budget to try the points`;
  if (left <= 0 || tried === 0)
    return `${start} before all ${unit}s were planned and tried: raise --budget to try the rest`;
  const rest = (onPoints * left) / tried;
  const minutes = Math.ceil((elapsed + rest) / seconds(60));
  const shards = Math.ceil(1 + left / tried);
  const estimate = `The remaining ${left === 1 ? unit : counted(left, unit)} would take about ${Math.ceil(rest / seconds(60))} min`;
  return `${start}. ${estimate}: run ${hasUnplanned ? 'these' : 'all'} with --budget ${minutes}m, or in parts with --shard 1/${shards} and so on`;
}
