/** Detects runs that were too short to test what their scenario is meant to test. */
import { certainNemesesOf } from '../../core/faults/fault-plan.ts';
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { loadOperations } from '../../core/measure/phases.ts';
import type { Scenario } from '../../core/model/target.ts';
import type { History } from '../../core/model/types.ts';
import type { Verdict } from '../../core/model/verdict.ts';
import { type RunConfig, scenarioOf } from '../run-config.ts';

export interface FinishedRun {
  readonly history: History;
  readonly verdicts: readonly Verdict[];
  /** The generator had no more operations, so a longer run would not test more. */
  readonly isExhausted: boolean;
}

/** Why the run tested too little, or undefined. A script, a driver and steps do what they were told, however little that is. */
export function whyTooLittle(config: RunConfig, { history, verdicts, isExhausted }: FinishedRun): string | undefined {
  const { test, scenario, world, sourceWorld = world } = config;
  if ((config.script ?? config.driver ?? scenario.steps) !== undefined) return undefined;
  const planned = plannedOperations(test === undefined ? scenario : scenarioOf(test, sourceWorld));
  const isShortened = plannedOperations(scenario) < planned;
  return (
    (isExhausted ? undefined : tooFewOperations(history, isShortened ? planned / 10 : 0)) ??
    (config.schedule === undefined ? missingFault(history, scenario) : undefined) ??
    // At its planned size, a correct system may give a checker nothing to do.
    (isShortened ? idleChecker(config, verdicts) : undefined)
  );
}

const plannedOperations = ({ rate, duration }: Scenario): number => (rate * duration) / 1e9;

/** A shortened run needs a tenth of the operations that its scenario plans, within these bounds. */
const minOperations = { atLeast: 5, atMost: 20 };

function tooFewOperations(history: History, wanted: number): string | undefined {
  const { length } = loadOperations(history);
  const needed = Math.min(minOperations.atMost, Math.max(minOperations.atLeast, Math.ceil(wanted)));
  // The `serving` checker explains a run without any operation.
  if (length === 0 || length >= needed) return undefined;
  const ran = length === 1 ? '1 operation' : `${formatCount(length)} operations`;
  return `only ${ran} ran (minimum: ${needed}): increase --duration or --rate`;
}

function missingFault({ header: { schedule } }: History, { faults, duration }: Scenario): string | undefined {
  const missing = faults.flatMap(certainNemesesOf).find((name) => !schedule.some(({ nemesis }) => nemesis === name));
  return missing && `the ${missing} fault did not begin within ${formatDuration(duration)}: increase --duration`;
}

/** Finds the skipped checker that was to detect what the test aims at. Without such an aim, any of the scenario's own checkers will do. */
function idleChecker({ test, scenario }: RunConfig, verdicts: readonly Verdict[]): string | undefined {
  const expected = test?.aimsAt ?? [];
  const own = verdicts.filter(
    ({ checker }) => checker !== 'crashes' && scenario.checkers.some(({ name }) => name === checker),
  );
  const idle = own.filter(({ unchecked }) =>
    expected.length === 0 ? unchecked !== undefined : unchecked?.some((anomaly) => expected.includes(anomaly)),
  );
  const isUntested =
    expected.length === 0
      ? own.every(({ abstained }) => abstained)
      : expected.every((anomaly) => idle.some(({ unchecked }) => unchecked?.includes(anomaly)));
  const [first] = idle;
  if (first === undefined || !isUntested) return undefined;
  return `the ${first.checker} checker had nothing to check (${first.summary}): increase --duration or --rate`;
}
