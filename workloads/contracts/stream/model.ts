/**
 * The result of a window is the sum of its events, each counted as often as `delivery` says. It is complete within `emitsWithin`
 * after the watermark has passed the window. An event behind the watermark may count or not.
 *
 * This history fails with `counted-twice`:
 *
 *     emit 3 at time 1,000  ok
 *     kill
 *     results               the window from 1,000: 6
 */
import { formatCount, formatDuration } from '#harness/core/measure/format';
import type { Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, unknown, valid } from '#harness/core/model/verdict';
import { maxOf } from '#harness/core/util/sorted';
import { summarizing } from '../parts/anomalies.ts';
import type { Given } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { whyStopped } from '../parts/pipeline.ts';
import { recoveryTime } from '../parts/restarts.ts';
import type { Promises } from './options.ts';
import { isShort, mayLose, type Window, waitsForResults, windowsOf } from './rules/windows.ts';

export const model = ({ promises, service }: Pick<Given<Promises>, 'promises' | 'service'>): Checker[] => [
  countsEvents(promises, recoveryTime(service)),
  emitsInTime(promises, recoveryTime(service)),
];

const checker = 'delivery';

export const countsEvents = (promises: Promises, recovery: Nanos): Checker => ({
  name: checker,
  check(history) {
    const reads = successesOf(history, 'results');
    const windows = windowsOf(history, promises);
    const { isOverdue } = waitsForResults(history, recovery);
    const highestSum = ({ sumIn }: Window): number => maxOf(reads.map(sumIn));
    const last = reads.at(-1);
    const stopped = whyStopped(history);
    if (last === undefined) return abstained(checker, 'the results were never read');
    const short = windows.filter(isShort);
    const high = windows.filter((window) => highestSum(window) > window.most);
    const owed = mayLose(history, promises) ? [] : short;
    const promised = `\`delivery\`: promised ${promises.delivery}`;
    const anomalyOf = summarizing<Window>(
      (count) => `${count} of ${windows.length} windows; ${promised}`,
      ({ operations, start }) => ({ operations: [...operations, last.index], values: [start] }),
    );
    const anomalies = [
      ...anomalyOf(
        'lost-events',
        owed.filter(({ dueAt }) => stopped === undefined && isOverdue(dueAt, last.calledAt, promises.emitsWithin)),
        (window) => describeLoss(window, last),
      ),
      ...anomalyOf(
        'counted-twice',
        high.filter(({ operations }) => operations.length > 0 && promises.delivery !== 'at-least-once'),
        (window) =>
          `Counted twice: ${window.name} had the sum ${formatCount(highestSum(window))}, but its events add up to ${formatCount(window.most)}`,
      ),
      ...anomalyOf(
        'wrong-window',
        high.filter(({ operations }) => operations.length === 0),
        (window) =>
          `Wrong window: ${window.name} had the sum ${formatCount(highestSum(window))}, but no event belongs to it`,
      ),
    ];
    if (anomalies[0] !== undefined) return invalid(checker, anomalies, anomalies[0].because);
    if (owed[0] !== undefined)
      return unknown(checker, stopped ?? `${owed[0].name} may still have been open when the run ended`);
    if (windows.every(({ least }) => least === 0))
      return abstained(checker, 'no event was acknowledged after the first result');
    return measured(
      valid(checker, `${windows.length} windows: ${short.length} too low, ${high.length} too high (${promised}).`),
    );
  },
});

function describeLoss({ name, sum, least, dueAt }: Window, read: Operation): string {
  const expected = `Its acknowledged events add up to ${formatCount(least)}`;
  const result = sum ? `the sum ${formatCount(sum)}` : 'no result';
  const seen = `${formatDuration(read.calledAt - dueAt)} after it closed, it had ${result}`;
  return `Lost events: ${name} is short by ${formatCount(least - sum)}. ${expected}, but ${seen}`;
}

export const emitsInTime = (promises: Promises, recovery: Nanos): Checker =>
  limit({
    promise: 'emitsWithin',
    atMost: promises.emitsWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-result',
    measure(history) {
      const reads = successesOf(history, 'results');
      const { waitOf } = waitsForResults(history, recovery);
      return windowsOf(history, promises).flatMap(({ name, sumIn, least, dueAt }) => {
        const firstComplete = reads.findIndex((read) => sumIn(read) >= least);
        // A window that never became complete is left to `countsEvents`.
        const lacking = firstComplete > 0 ? reads[firstComplete - 1] : undefined;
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
