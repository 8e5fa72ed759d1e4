/** Holds the sum of each window against its events. */

import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, measured, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { summarizing } from '../parts/anomalies.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { whyStopped } from '../parts/pipeline.ts';
import type { Promises } from './options.ts';
import { isShort, mayLose, type Window, windowsOf } from './windows.ts';

const checker = 'delivery';

export const countsEvents = (promises: Promises, recovery: Nanos): Checker => ({
  name: checker,
  check(history) {
    const { windows, reads, isOverdue } = windowsOf(history, promises, recovery);
    const [last, stopped] = [reads.at(-1), whyStopped(history)];
    if (last === undefined) return unknown(checker, 'the results were never read');
    const [short, high] = [windows.filter(isShort), windows.filter(({ sums, most }) => Math.max(...sums) > most)];
    const owed = mayLose(history, promises) ? [] : short;
    const promised = `\`delivery\`: promised ${promises.delivery}`;
    const anomalyOf = summarizing<Window>(
      (count) => `${count} of ${windows.length} windows; ${promised}`,
      ({ operations }) => ({ operations: [...operations, last.index] }),
    );
    const anomalies = [
      ...anomalyOf(
        'lost-events',
        owed.filter(({ dueAt }) => stopped === undefined && isOverdue(dueAt, last.calledAt, promises.emitsWithin)),
        ({ name, sums, least, dueAt }) =>
          `Lost events: ${name} had ${sums.at(-1) ? `the sum ${formatCount(sums.at(-1) ?? 0)}` : 'no result'} after it had been closed for ${formatDuration(last.calledAt - dueAt)}, but its acknowledged events add up to ${formatCount(least)}`,
      ),
      ...anomalyOf(
        'counted-twice',
        high.filter(({ operations }) => operations.length > 0 && promises.delivery !== 'at-least-once'),
        ({ name, sums, most }) =>
          `Counted twice: ${name} had the sum ${formatCount(Math.max(...sums))}, but its events add up to ${formatCount(most)}`,
      ),
      ...anomalyOf(
        'wrong-window',
        high.filter(({ operations }) => operations.length === 0),
        ({ name, sums }) =>
          `Wrong window: ${name} had the sum ${formatCount(Math.max(...sums))}, but no event belongs to it`,
      ),
    ];
    if (anomalies[0] !== undefined) return invalid(checker, anomalies, anomalies[0].because);
    if (owed[0] !== undefined)
      return unknown(checker, stopped ?? `${owed[0].name} may still have been open when the run ended`);
    if (windows.every(({ least }) => least === 0))
      return unknown(checker, 'no event was acknowledged after the first result');
    return measured(
      valid(checker, `${windows.length} windows: ${short.length} too low, ${high.length} too high (${promised}).`),
    );
  },
});

export const emitsInTime = (promises: Promises, recovery: Nanos): Checker =>
  limit({
    promise: 'emitsWithin',
    atMost: promises.emitsWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-result',
    measure(history) {
      const { windows, reads, waitOf } = windowsOf(history, promises, recovery);
      return windows.flatMap(({ name, sums, least, dueAt }) => {
        const lacking = reads[sums.findIndex((sum) => sum >= least) - 1];
        if (lacking === undefined) return [];
        const wait = waitOf(dueAt, lacking.calledAt);
        const seen =
          wait.value === 0
            ? 'no closed window was seen without its result'
            : `${name} lacked its result for ${formatDuration(wait.value)}`;
        return wait.includesStart ? [] : [{ ...wait, seen, operations: [lacking.index] }];
      });
    },
  });
