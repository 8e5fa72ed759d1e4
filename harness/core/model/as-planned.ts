/**
 * What was fitted to the faults and the load of its own scenario, and says nothing under those that a person chose instead:
 * limits (six elections in five seconds, a log so long), alerts, and the expectation that a flaw shows.
 *
 * A limit that is not judged is no doubt about the run. Whoever puts a mechanism under another fault plan asks
 * whether its guarantees hold, and those are judged under any.
 */
import type { Changes } from './types.ts';
import { abstained, type Checker } from './verdict.ts';

/** Whether faults and load are the scenario's. Its length and the size of the cluster may differ: limits are rates and sizes. */
export const isAsPlanned = ({ rate, concurrency, workload, otherFaults }: Changes = {}): boolean =>
  [rate, concurrency, workload, otherFaults].every((change) => change === undefined);

/** For a pattern's checkers that hold a run to a limit: judges the whole run as planned, or not at all, and says so. */
export const onlyAsPlanned = (checker: Checker): Checker => ({
  name: checker.name,
  check: (history) =>
    isAsPlanned(history.header.changed)
      ? checker.check(history)
      : abstained(checker.name, "not judged: its limit is for the pattern's own faults and load"),
});
