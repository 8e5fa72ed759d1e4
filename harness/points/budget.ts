/** Ends whatever a run is doing when its time budget runs out. */

import { formatDuration } from '../core/measure/format.ts';
import { seconds } from '../core/model/define.ts';
import type { Controls } from '../core/model/driver.ts';
import type { Nanos } from '../core/model/types.ts';
import type { Application } from '../service/actions/workload.ts';
import type { Supervisor } from './run.ts';

export class OutOfTime extends Error {}

/** A suite may take this share of the budget, and after a slow start, this share of the rest. */
const suiteShare = { ofBudget: 0.5, ofRest: 0.75 };

/** From the end of the budget on, `sleep` throws. */
export function withinBudget(
  controls: Controls,
  supervisor: Supervisor,
): { readonly controls: Controls; throwIfInterrupted(): void } {
  let isInterrupted = false;
  function throwIfInterrupted(): void {
    if (isInterrupted) throw new OutOfTime();
  }
  async function sleep(duration: Nanos): Promise<void> {
    throwIfInterrupted();
    // The budget is real time, which must not change a simulated run.
    const isSimulated = controls.recorder.soFar().header.world === 'sim';
    const allowed = isSimulated ? duration : Math.min(duration, supervisor.timeLeft?.() ?? duration);
    await controls.sleep(allowed);
    isInterrupted ||= allowed < duration || supervisor.interrupts?.() === true;
    throwIfInterrupted();
  }
  return { controls: { ...controls, sleep }, throwIfInterrupted };
}

export function withSuiteLimit(
  application: Application,
  budget: Nanos | undefined,
  supervisor: Supervisor,
): Application {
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
  /** Since the first point began. */
  readonly onPoints: Nanos | undefined;
}

/** Says that the budget ran out, and what the remaining points would take. */
export function budgetNote(
  { budget, elapsed, onPoints }: Times,
  tried: number,
  left: number,
  hasUnplanned: boolean,
): string {
  const start = `The time budget of ${formatDuration(budget)} ran out`;
  if (onPoints === undefined)
    return `${start} during start-up and discovery, which took ${formatDuration(elapsed)}: raise --budget to try the points`;
  if (left <= 0 || tried === 0)
    return `${start} before all points were planned and tried: raise --budget to try the rest`;
  const rest = (onPoints * left) / tried;
  const [minutes, shards] = [Math.ceil((elapsed + rest) / seconds(60)), Math.ceil(1 + left / tried)];
  const estimate = `The remaining ${left === 1 ? 'point' : `${left} points`} would take about ${Math.ceil(rest / seconds(60))} min`;
  return `${start}. ${estimate}: run ${hasUnplanned ? 'these' : 'all'} with --budget ${minutes}m, or in parts with --shard 1/${shards} and so on`;
}
