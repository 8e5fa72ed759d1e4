/** The search for a linearization stops at the first violation of a key. If that is a known stale read, it must not hide the next. */
import type { Operation } from '../../../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../../../harness/core/model/verdict.ts';
import { isKnown } from '../../../../harness/core/test/known.ts';
import { allReadsOf } from './lost-writes.ts';

/** Each round removes one more stale read of each key. */
const maxRounds = 50;

/** Checks such keys again without their stale reads. Leaving out a read never makes a history wrong. */
export const pastKnownStaleReads = (checker: Checker): Checker => ({
  ...checker,
  check(history) {
    const verdict = checker.check(history);
    let stale = verdict.anomalies.filter(isStale);
    if (stale[0] === undefined || !isKnown(stale[0], history.header.changed?.known)) return verdict;
    // Most are plain to see, which saves a search for each.
    const plainlyStale = new Set(allReadsOf(history).flatMap(({ index, missed }) => (missed.length > 0 ? index : [])));
    let operations = history.operations.filter(({ index }) => !plainlyStale.has(index));
    const others: Anomaly[] = [];
    for (let round = 0; round < maxRounds && stale.length > 0; round++) {
      operations = restOfKeys(operations, stale);
      const { anomalies } = checker.check({ ...history, operations });
      others.push(...anomalies.filter((anomaly) => !isStale(anomaly)));
      stale = anomalies.filter(isStale);
    }
    return { ...verdict, anomalies: [...verdict.anomalies, ...others] };
  },
});

const isStale = ({ name }: Anomaly): boolean => name === 'stale-read';

/** The operations on the keys of these stale reads, without those reads. */
function restOfKeys(operations: readonly Operation[], stale: readonly Anomaly[]): Operation[] {
  const endOfRead = new Map(stale.map(({ counterexample, at }) => [counterexample?.key, at]));
  return operations.filter(
    ({ key, action, returnedAt }) =>
      endOfRead.has(key) && !(['read', 'list'].includes(action) && returnedAt === endOfRead.get(key)),
  );
}
