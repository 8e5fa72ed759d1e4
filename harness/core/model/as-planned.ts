/**
 * Limits, alerts and an expected failure are calibrated to a scenario's own faults and load. They
 * do not apply if the user overrides either.
 *
 * Skipping a limit does not make a run inconclusive: the guarantees are still checked under any fault plan.
 */
import type { Changes } from './types.ts';
import { abstained, type Checker } from './verdict.ts';

/**
 * Whether the run uses the scenario's faults, load and settings. Duration and cluster size may differ, since limits are rates and
 * sizes.
 */
export const isAsPlanned = ({ rate, concurrency, workload, otherFaults, set }: Changes = {}): boolean =>
  [rate, concurrency, workload, otherFaults, set].every((change) => change === undefined);

/** Wraps a checker that enforces a limit, so that it is skipped if the user overrides the faults or the load. */
export const onlyAsPlanned = (checker: Checker): Checker => ({
  name: checker.name,
  check: (history) =>
    isAsPlanned(history.header.changed)
      ? checker.check(history)
      : abstained(checker.name, "skipped: its limit only applies to the pattern's own faults and load"),
});
