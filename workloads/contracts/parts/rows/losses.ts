/** Says how many keys are affected when reads miss acknowledged writes. */
import { remarked } from '../../../../checkers/lib/losses.ts';
import { counted, formatCount } from '../../../../harness/core/measure/format.ts';
import type { Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { lastReadsOf } from './reads.ts';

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

function asWrite(operation: Operation): Operation {
  const { action, input } = operation;
  return action === 'cas' && Array.isArray(input) ? { ...operation, action: 'write', input: input[1] } : operation;
}
