/** A batch is sent neither later nor earlier than promised. While the sink works on one, the next may wait. */

import { precedes } from '#harness/core/history/precedes';
import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { seconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile, maxOf, runningMax, runningMin } from '#harness/core/util/sorted';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { closingTime } from '../../parts/dependency/forwarding.ts';
import { keysOf, withKey } from '../../parts/dependency/keys.ts';
import { endOf, isOk } from '../../parts/history.ts';
import { never, overlapsAny, spanOf } from '../../parts/intervals.ts';
import { limit, type Measurement, noiseOf, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import {
  batchesOf,
  type Disturbance,
  deliveredAt,
  disturbancesOf,
  type Item,
  isFailure,
  itemsOf,
  routeOf,
} from './items.ts';

export const flushesInTime = (promises: Promises): Checker =>
  limit({
    promise: 'maxWait',
    atMost: promises.maxWait,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-flush',
    measure(history) {
      const { items, disturbances, metFailure, idleSince } = timelineOf(history, promises);
      const resumedBy = runningMax(disturbances, ({ to }) => to);
      function nextFaultAt(time: Nanos): Nanos {
        const hasBegun = ({ from }: Disturbance): boolean => from <= time;
        return resumedBy(hasBegun) >= time ? time : (disturbances[countWhile(disturbances, hasBegun)]?.from ?? never);
      }
      return items.flatMap((item) => {
        const { key, index, calledAt, batches, completion } = item;
        const sentAt = batches[0]?.startedAt ?? (hasErrorKind(completion, 'timeout') ? item.returnedAt : undefined);
        if (sentAt === undefined) return [];
        const wait = (from: Nanos, to: Nanos, remark = ''): Measurement[] => {
          const seen = `${key} waited ${formatDuration(to - from)} for its batch${remark}`;
          return to > from ? [{ from, to, value: to - from, seen, operations: [index] }] : [];
        };
        const beforeFault = wait(calledAt, Math.min(sentAt, nextFaultAt(calledAt)));
        if (metFailure({ from: calledAt, to: sentAt })) return beforeFault;
        return [...beforeFault, ...wait(Math.max(calledAt, idleSince(sentAt)), sentAt, ' while the sink was idle')];
      });
    },
  });

export const flushesWhenFull = (promises: Promises): Checker =>
  limit({
    promise: 'flushesAt',
    atMost: 0,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-flush',
    measure(history) {
      const { flushesAt } = promises;
      if (flushesAt === undefined) return [];
      const { items, metFailure, idleSince } = timelineOf(history, promises);
      return batchesOf(items).flatMap(({ startedAt: to, members }) => {
        const filling = members[flushesAt - 1];
        if (filling === undefined || metFailure({ from: members[0].calledAt, to })) return [];
        const from = Math.min(to, Math.max(filling.calledAt, idleSince(to)));
        const seen = `${flushesAt} items waited ${formatDuration(to - from)} while the sink was idle`;
        return [{ from, to, value: to - from, seen, operations: members.map(({ index }) => index) }];
      });
    },
  });

/** A periodic timer that was late once is early the next time. */
const timerAccuracy = 0.75;
const leastEarlyBatches = 2;

export const collectsItems = (promises: Promises): Checker => ({
  name: 'minInterval',
  check(history) {
    const { minInterval, maxSize = never, flushesAt = maxSize } = promises;
    if (minInterval === undefined) return abstained('minInterval', 'not promised');
    const { items, disturbances } = timelineOf(history, promises);
    const hadOtherCause = overlapsAny([
      ...disturbances,
      ...flushesOf(history).map(spanOf),
      ...sentRepeatsOf(history, promises),
    ]);
    const gaps = groupsOf(batchesOf(items), routeOf).flatMap((batches) =>
      batches.flatMap((second, position) => {
        // A full batch may take the rest of the queue along, so the one before the pair must not be full either.
        const [before, first] = [batches[position - 2], batches[position - 1]];
        if (before === undefined || first === undefined) return [];
        if ([before, first, second].some((batch) => keysOf(batch).length >= flushesAt)) return [];
        if (hadOtherCause({ from: before.startedAt, to: second.startedAt })) return [];
        // The first may have taken up to the margin on its way, but it did not leave before its last item came.
        const from = maxOf([first.startedAt - transitMargin, ...first.members.map(({ calledAt }) => calledAt)]);
        return [{ from, to: second.startedAt, members: [before, first, second].flatMap(({ members }) => members) }];
      }),
    );
    if (gaps.length < leastEarlyBatches) return abstained('minInterval', 'too few batches were sent by a timer');
    const early = gaps.filter((gap) => gap.to - gap.from + noiseOf(history, gap) < timerAccuracy * minInterval);
    const promised = `(\`minInterval\`: promised ${formatDuration(minInterval)})`;
    const shown = early[leastEarlyBatches - 1];
    if (shown === undefined)
      return measured(
        valid('minInterval', `${gaps.length} batches that were not full waited for more items ${promised}.`),
      );
    const extent = `${early.length} of ${gaps.length} such pairs were too close`;
    const because = `Early flush: two batches that were not full left within ${formatDuration(shown.to - shown.from)}, and ${extent} ${promised}.`;
    const cited = early.slice(0, leastEarlyBatches).flatMap(({ members }) => members.map(({ index }) => index));
    return invalid(
      'minInterval',
      [{ name: 'early-flush', because, operations: [...new Set(cited)], at: shown.to }],
      because,
    );
  },
});

export const flushesOnRequest = (promises: Promises): Checker =>
  limit({
    promise: 'flush',
    atMost: 0,
    unit: 'items',
    anomaly: 'incomplete-flush',
    measure(history) {
      const { items, metFailure } = timelineOf(history, promises);
      const flushes = flushesOf(history).filter(isOk);
      const earliestReturn = runningMin(flushes.toReversed(), endOf);
      const byReturn = new Map(flushes.map((flush) => [endOf(flush), flush]));
      return items.filter(isOk).flatMap((item) => {
        const flush = byReturn.get(earliestReturn((later) => precedes(item, later)));
        if (flush === undefined) return [];
        const span = { from: item.calledAt, to: endOf(flush) };
        if (metFailure(span)) return [];
        const isOpen = (item.batches[0]?.endedAt ?? never) > span.to + closingTime;
        const seen = `\`flush\` returned ${isOpen ? 'before' : 'after'} the sink had answered a batch with ${item.key}`;
        return [{ ...span, value: Number(isOpen), seen, operations: [item.index, flush.index] }];
      });
    },
  });

/** A call that has timed out is stuck if it had nothing to wait for in this time, beyond `maxWait`. */
const stuckAfter = seconds(2);

export const answersCalls = (promises: Promises): Checker =>
  limit({
    promise: 'answers',
    atMost: 0,
    unit: 'calls',
    anomaly: 'unanswered-call',
    measure(history) {
      const { items, metFailure, idleSince } = timelineOf(history, promises);
      const calls = [...items.filter((item) => deliveredAt(item) < endOf(item)), ...flushesOf(history)];
      return calls.flatMap((call) => {
        const span = spanOf(call);
        if (!hasErrorKind(call.completion, 'timeout') || span.to === never) return [];
        // A flush may wait for the retry of a much older batch.
        if (metFailure(call.action === 'flush' ? { ...span, from: 0 } : span)) return [];
        const idle = span.to - Math.max(span.from, idleSince(span.to));
        if (idle < promises.maxWait + stuckAfter + noiseOf(history, span)) return [];
        const seen = `\`${call.action}\` had not returned after ${formatDuration(idle)} in which the sink was idle`;
        return [{ ...span, value: 1, seen, operations: [call.index] }];
      });
    },
  });

/** A batch with a repeated key may be full, although it has fewer different keys. */
function sentRepeatsOf(history: History, { dependency }: Promises): Interval[] {
  const repeat = history.operations.find(({ action }) => action === 'resubmit');
  if (repeat === undefined) return [];
  return withKey(requestsTo(history, dependency), repeat.key).map(({ startedAt }) => ({
    from: startedAt,
    to: startedAt,
  }));
}

const flushesOf = ({ operations }: History): Operation[] => operations.filter(({ action }) => action === 'flush');

interface Timeline {
  /** Without those of the run's first batch, which also pays for the start of the service. */
  readonly items: readonly Item[];
  readonly disturbances: readonly Disturbance[];
  metFailure(span: Interval): boolean;
  /** When the last of the batches ended that had arrived before that time. */
  idleSince(time: Nanos): Nanos;
}

function timelineOf(history: History, promises: Promises): Timeline {
  const items = itemsOf(history, promises);
  const batches = requestsTo(history, promises.dependency).filter((batch) => keysOf(batch).length > 0);
  const warmAt = items[0]?.index === 0 ? (batches[0]?.startedAt ?? never) : 0;
  const disturbances = disturbancesOf(history, items);
  const lastEnd = runningMax(batches, ({ endedAt = never }) => endedAt);
  return {
    items: items.filter(({ calledAt }) => calledAt >= warmAt),
    disturbances,
    metFailure: overlapsAny(disturbances.filter(isFailure)),
    idleSince: (time) => lastEnd(({ startedAt }) => startedAt < time),
  };
}
