/** What a bulkhead owes to a call: a free permit, a place in the queue, and its turn. */
import { breaches, type Case } from '#checkers/lib/breaches';
import { formatDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { maxOf, runningMax } from '#harness/core/util/sorted';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import {
  burstsOf,
  callsOf,
  type GuardedCall,
  positionAt,
  slackOf,
  usualTime,
  wasRejected,
} from '../../parts/guarded/calls.ts';
import { spanOf } from '../../parts/intervals.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { citedAt, levelsOf, mostDuring } from './occupancy.ts';

export const admissionRules = (promises: Promises): Checker[] =>
  [rejectsOnlyIfFull, keepsMinWait, admitsInTime, keepsOrder].map((rule) => rule(promises));

/** A permit may be returned this long after the response. */
export const releaseTime = milliseconds(300);

/** The time in which a call may have had a permit or a place in the queue. */
function stayOf(history: History, { calledAt: from, returnedAt, requests }: GuardedCall): Interval {
  const end = maxOf([returnedAt, ...requests.map(({ endedAt = history.endedAt }) => endedAt)]);
  return { from, to: end + releaseTime + slackOf(history, from, end) };
}

/** Between two times at which the pool was seen full. Before, the service may be starting, and afterwards it may have leaked permits. */
const rejectsOnlyIfFull = ({ dependency, concurrency }: Promises): Checker =>
  breaches({
    name: 'rejections',
    anomaly: 'needless-rejection',
    what: 'rejected calls',
    cases(history) {
      const calls = callsOf(history, dependency);
      const full = burstsOf(history, calls).filter(({ held }) => held.length >= concurrency);
      const [first, last] = [full[0], full.at(-1)];
      if (first === undefined || last === undefined) return [];
      const between = calls.slice(positionAt(calls, first.to), positionAt(calls, last.from));
      const holders = levelsOf(calls.filter((call) => !wasRejected(call)).map((call) => stayOf(history, call)));
      return between.filter(wasRejected).map((call) => {
        const taken = mostDuring(holders, spanOf(call));
        const breach = `Needless rejection: a call was rejected while at most ${taken} permits were in use (\`concurrency\`: promised ${concurrency}).`;
        return {
          at: call.returnedAt,
          operations: citedAt(calls, call.calledAt),
          breach: taken < concurrency ? breach : undefined,
        };
      });
    },
  });

/** A timer may start from a clock that was read a little earlier. */
const timerError = milliseconds(10);

const keepsMinWait = ({ dependency, concurrency, queue = Number.POSITIVE_INFINITY, minWait }: Promises): Checker =>
  breaches({
    name: 'minWait',
    anomaly: 'early-rejection',
    what: 'calls that were rejected by a busy pool',
    cases(history) {
      if (minWait === undefined) return [];
      const calls = callsOf(history, dependency);
      const isEarly = (call: GuardedCall): boolean =>
        wasRejected(call) && call.returnedAt - call.calledAt + timerError < minWait;
      const present = levelsOf(calls.filter((call) => !isEarly(call)).map((call) => stayOf(history, call)));
      return calls
        .filter((call) => call.isKeyed && wasRejected(call))
        .map((call) => {
          const { calledAt, returnedAt: at } = call;
          const others = mostDuring(present, spanOf(call));
          if (!isEarly(call) || others >= concurrency + queue) return { at, breach: undefined };
          const seen = `a call was rejected after ${formatDuration(at - calledAt)}, with at most ${others} others in the pool and its queue`;
          const breach = `Early rejection: ${seen} (\`minWait\`: promised ${formatDuration(minWait)}).`;
          return { at, operations: citedAt(calls, calledAt), breach };
        });
    },
  });

/** Each call beyond these may delay the others by that time, on their way to the service or back. */
const crowd = { calls: 48, delay: milliseconds(10) };

const lengthOf = ({ from, to }: Interval): Nanos => to - from;

/** Measures the times in which no request started or ended, although a permit was free and some call had no request. */
const admitsInTime = ({ dependency, concurrency, admitsWithin }: Promises): Checker =>
  limit({
    promise: 'admitsWithin',
    atMost: admitsWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'idle-permit',
    isReached: () => true,
    measure(history) {
      const calls = callsOf(history, dependency);
      const usual = usualTime(calls);
      const requests = requestsTo(history, dependency);
      // A request that is answered at once takes no time in the simulator.
      const busy = levelsOf(
        requests.map(({ startedAt: from, endedAt = history.endedAt }) => ({ from, to: endedAt + 1 })),
      );
      const since = history.faults[0]?.from ?? history.endedAt;
      let open: GuardedCall[] = [];
      let sent = 0;
      return busy.flatMap(({ at, count }, position) => {
        const until = busy[position + 1]?.at ?? history.endedAt;
        const end = positionAt(calls, until);
        open = [...open, ...calls.slice(sent, end)].filter(({ returnedAt }) => returnedAt > at);
        sent = end;
        if (count >= concurrency || at < since) return [];
        const stays = open.map((call) => ({ from: Math.max(at, call.calledAt), to: Math.min(until, call.returnedAt) }));
        // The longest may be those with the open requests.
        const wait = stays.sort((a, b) => lengthOf(b) - lengthOf(a))[count];
        const beyondCrowd = Math.max(0, open.length - count - crowd.calls);
        const transit = usual + beyondCrowd * crowd.delay;
        if (wait === undefined || lengthOf(wait) <= transit) return [];
        const value = lengthOf(wait) - transit;
        const seen = `a call waited ${formatDuration(value)} while only ${count} of ${concurrency} permits were in use`;
        return { ...wait, value, seen, operations: citedAt(calls, wait.from) };
      });
    },
  });

const keepsOrder = ({ dependency, fifo }: Promises): Checker =>
  breaches({
    name: 'fifo',
    anomaly: 'unfair-order',
    what: 'calls that arrived while another waited',
    cases(history) {
      if (!fifo) return [];
      const calls = callsOf(history, dependency);
      const admitted = calls.filter(({ isKeyed, requests }) => isKeyed && requests.length > 0);
      const admissionOf = ({ requests }: GuardedCall): Nanos => itemAt(requests, 0).startedAt;
      const lastAdmission = runningMax(admitted, admissionOf);
      return admitted.flatMap((call): Case[] => {
        const at = admissionOf(call);
        // Calls may pass each other on their way to the pool, and requests on their way from it.
        const slack = slackOf(history, call.calledAt, at);
        const ofEarlier = lastAdmission(({ calledAt }) => calledAt < call.calledAt - slack);
        if (ofEarlier < call.calledAt) return [];
        if (ofEarlier <= at + slack) return [{ at, breach: undefined }];
        const breach = `Unfair order: a call got its permit ${formatDuration(ofEarlier - at)} before one that was already waiting (\`fifo\`: promised).`;
        return [{ at, operations: citedAt(calls, call.calledAt), breach }];
      });
    },
  });
