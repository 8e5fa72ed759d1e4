/** Checks the history of a crash test, and names the point that each violation belongs to. */

import { formatCount } from '#harness/core/measure/format';
import type { Fault, History, Operation } from '#harness/core/model/types';
import type { Anomaly, Checker } from '#harness/core/model/verdict';
import type { Application } from '#harness/service/actions/workload';

/** The nemesis of a point's fault in the history. Its options are `point`, `fault`, `keys`, `call` and `isHold`. */
export const pointNemesis = 'call-point';

const faultOf = ({ faults }: History, key: string | undefined): Fault | undefined =>
  faults.find(({ options: { keys } }) => Array.isArray(keys) && keys.includes(key ?? ''));

/** The reads after the last request are the final ones, because a run ends at the first point that does not recover. */
function withFinalReads(history: History): History {
  const last = history.operations.findLastIndex(({ key }) => key !== undefined);
  const relabel = (operation: Operation): Operation =>
    operation.index > last ? { ...operation, phase: 'final' } : operation;
  return { ...history, operations: history.operations.map(relabel) };
}

/** Starts each anomaly of the checker with its window, and sets its `fault`. */
export const blaming = (checker: Checker, { invariants }: Application): Checker => ({
  name: checker.name,
  check(history) {
    const verdict = checker.check(withFinalReads(history));
    if (verdict.anomalies.length === 0) return verdict;
    const invariant = invariants.find(({ name }) => name === checker.name);
    const anomalies = verdict.anomalies.map((anomaly) => {
      const isDeadline = anomaly.name === 'lost-effect' || (invariant !== undefined && invariant.always === undefined);
      return blamed(anomaly, isDeadline, verdict.anomalies, history);
    });
    const count = anomalies.length === 1 ? '' : ` There are ${formatCount(anomalies.length)} violations in all.`;
    return { ...verdict, anomalies, summary: `${anomalies[0]?.because}${count}` };
  },
});

/** @param isDeadline it violates an `eventually`, which held before the last request, whichever key it concerns */
function blamed(anomaly: Anomaly, isDeadline: boolean, all: readonly Anomaly[], history: History): Anomaly {
  const { operations, faults } = history;
  const { at = history.endedAt } = anomaly;
  const keyOf = (one: Anomaly): string | undefined =>
    one.operations.map((index) => operations[index]?.key).findLast((key) => key !== undefined);
  const latestKey = operations.findLast(({ key, calledAt }) => key !== undefined && calledAt <= at)?.key;
  const key = keyOf(anomaly) ?? latestKey;
  // If one read finds the requests of several points damaged, the last fault did that, as when a restart repeats old jobs.
  const together = anomaly.at === undefined ? [] : all.filter((other) => other.at === anomaly.at);
  const isWidespread = new Set(together.map((other) => faultOf(history, keyOf(other))?.id ?? keyOf(other))).size > 1;
  const fault = faultOf(history, isDeadline || isWidespread ? latestKey : key);
  if (fault !== undefined) return { ...anomaly, because: `${fault.what}. ${anomaly.because}`, fault: fault.id };
  const previous = faults.findLast(({ from }) => from <= at);
  if (previous === undefined) return anomaly;
  return {
    ...anomaly,
    because: `${anomaly.because} No fault hit ${key}. The last one before this was: ${previous.what}.`,
  };
}
