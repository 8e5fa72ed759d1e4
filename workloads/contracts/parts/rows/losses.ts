/** Says whether reads that miss acknowledged writes show a loss, and how many keys are affected. */
import { remarked, wholeText } from '#checkers/lib/losses';
import { counted, formatCount } from '#harness/core/measure/format';
import type { Anomaly, Checker } from '#harness/core/model/verdict';
import { successesOf } from '../history.ts';
import { allReadsOf, asWrite, eachLostWrite, type Loss, lossesIn } from './lost-writes.ts';
import { describeMiss, lastReadsOf, missesOf } from './reads.ts';

export const countingLostKeys = (checker: Checker): Checker => ({
  ...checker,
  check(history) {
    const verdict = checker.check(history);
    if (verdict.valid !== 'invalid') return verdict;
    const reads = lastReadsOf({ ...history, operations: history.operations.map(asWrite) });
    const lacking = reads.filter(({ missed }) => missed.length > 0).length;
    if (lacking === 0) return verdict;
    const remark = `In all, ${formatCount(lacking)} of ${counted(reads.length, 'key')} lacked an acknowledged write when last read.`;
    return { ...verdict, anomalies: verdict.anomalies.map((anomaly) => remarked(anomaly, remark)) };
  },
});

const maxReported = 20;

/**
 * Adds `lost-write` to the verdict of a rule about reads, and counts the keys. It changes no verdict that passes.
 *
 * @param action the reads that the rule checks
 */
export const namingLosses = (checker: Checker, action = 'read'): Checker => ({
  ...checker,
  misses(history, { valid }) {
    if (valid !== 'invalid') return {};
    return { lost: eachLostWrite(lossesIn(history)), stale: missesOf(allReadsOf(history)) };
  },
  check(history) {
    const verdict = countingLostKeys(checker).check(history);
    if (verdict.valid !== 'invalid') return verdict;
    const losses = lossesIn(history).filter(({ read }) => read.action === action);
    const lostKeys = new Set(losses.map(({ read }) => read.key));
    const readKeys = new Set(successesOf(history, action).map(({ key }) => key));
    const remark = `In all, ${formatCount(lostKeys.size)} of ${counted(readKeys.size, 'key')} lost an acknowledged write${wholeText(lostKeys.size, readKeys.size)}.`;
    const anomalies = losses.slice(0, maxReported).map((loss) => remarked(anomalyOfLoss(loss), remark));
    if (anomalies[0] === undefined) return verdict;
    return { ...verdict, summary: anomalies[0].because, anomalies: [...anomalies, ...verdict.anomalies] };
  },
});

export function anomalyOfLoss({ write, read }: Loss): Anomaly {
  const seen =
    write.action === 'append'
      ? `${read.node} returned ${read.key} without ${write.input}, which ${write.node} had acknowledged`
      : describeMiss(read, write);
  return {
    name: 'lost-write',
    because: `Lost write: ${seen}.`,
    operations: [write.index, read.index],
    at: read.calledAt,
  };
}
