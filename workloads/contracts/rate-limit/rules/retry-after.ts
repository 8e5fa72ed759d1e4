/** A user who waits as long as the limiter said is admitted, and that wait is no longer than it takes to refill. */
import { breaches, type Case } from '#checkers/lib/breaches';
import { isRejected } from '#checkers/traffic/admission';
import { formatLongDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { runningMax } from '#harness/core/util/sorted';
import { noiseOf } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { boundsOf, rounding } from './bounds.ts';
import { decidedBy, ownerOf } from './counters.ts';

/** The header `Retry-After` has whole seconds. */
const roundedUpBy = seconds(1);
export const longestWait = (promises: Promises): Nanos => boundsOf(promises).recovery + roundedUpBy;

export const waitOf = ({ action, completion }: Operation): Nanos | undefined =>
  action === 'retryAfter' && completion.type === 'ok' && completion.output !== null
    ? seconds(Math.max(0, Number(completion.output)))
    : undefined;

/** When a user who was told to wait is certainly admitted. */
export function dueAfter(history: History, told: Operation, { tick = 0 }: Promises): Nanos {
  const due = decidedBy(told) + (waitOf(told) ?? 0);
  return due + tick + rounding.time + noiseOf(history, { from: told.calledAt, to: due });
}

export const namesRightWait = (promises: Promises): Checker =>
  breaches({
    name: 'retryAfter',
    anomaly: 'wrong-retry-after',
    what: 'answers of `retryAfter`',
    cases: (history) =>
      groupsOf(history.operations, (operation) => ownerOf(operation, promises)).flatMap((own) => {
        const decidedUntil = runningMax(own, decidedBy);
        return own.flatMap((told, position): Case[] => {
          const wait = waitOf(told);
          if (wait === undefined) return [];
          const start = `Wrong Retry-After: ${told.key} was told to wait ${formatLongDuration(wait)}`;
          if (wait > longestWait(promises)) {
            const breach = `${start}, although the whole limit is back after ${formatLongDuration(boundsOf(promises).recovery)}.`;
            return [{ at: told.calledAt, operations: [told.index], breach }];
          }
          const [retry, next] = own.slice(position + 1, position + 3);
          if (retry?.action !== 'request' || retry.calledAt < dueAfter(history, told, promises)) return [];
          const hadEarlierRival = decidedUntil(({ index }) => index < told.index) > told.calledAt;
          if (hadEarlierRival || (next !== undefined && next.calledAt <= decidedBy(retry))) return [];
          const waited = formatLongDuration(retry.calledAt - decidedBy(told));
          const breach = isRejected(retry) ? `${start}, and was rejected again after ${waited}.` : undefined;
          return [{ at: retry.calledAt, operations: [told.index, retry.index], breach }];
        });
      }),
  });
