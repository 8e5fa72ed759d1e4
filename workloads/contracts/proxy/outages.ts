/** Checks where calls went while backends were failing, and afterwards. */

import { precedes } from '../../../harness/core/history/precedes.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { countBefore, requestsTo } from '../parts/dependency.ts';
import { callsOf, type Forwarded, forwardedTo, latencyOf, shownBy } from '../parts/forwarding.ts';
import { limit } from '../parts/limits.ts';
import type { Promises } from './options.ts';

/** By chance, a backend with an equal share misses this many calls for each backend less than once in 100 million times. */
export const callsPerBackend = 20;

/** The requests to one backend, except while another one may be out too. A proxy may then prefer a bad backend to none. */
export function whileOthersWork(
  history: History,
  { backends, recovery }: Promises,
  target: string,
): readonly Forwarded[] {
  const failures = requestsTo(history, backends).filter((one) => one.host !== target && !wasServed(one));
  return forwardedTo(history, { target }).filter(({ startedAt }) => {
    const last = failures[countBefore(failures, startedAt) - 1];
    return last === undefined || startedAt > (last.endedAt ?? history.endedAt) + 2 * recovery;
  });
}

/** The times in which one backend failed every request, with the calls that it got. */
export const outagesOf = (history: History, promises: Promises) =>
  history.faults
    .filter(
      ({ nemesis, options }) =>
        nemesis === 'dependency' && options.target !== promises.backends.target && !options.contains,
    )
    .map(({ options: { target, failure }, from, until = history.endedAt }) => {
      const requests = whileOthersWork(history, promises, String(target));
      const calls = callsOf(requests.filter(({ call, startedAt }) => call.calledAt >= from && startedAt < until));
      return { host: String(target), failure, from, calls };
    });

/** A fallback may answer with 200, so only the stubs know. */
export function unservedOf(
  history: History,
  { backends }: Promises,
  calls: readonly Operation[],
): readonly Operation[] {
  const served = new Set(callsOf(forwardedTo(history, backends).filter(wasServed)));
  return calls.filter((call) => call.returnedAt !== undefined && !served.has(call));
}

export const passiveChecks = (promises: Promises): Checker =>
  limit({
    promise: 'maxFails',
    atMost: promises.maxFails,
    unit: 'calls',
    anomaly: 'dead-backend',
    measure: (history) =>
      outagesOf(history, promises)
        .filter(({ failure }) => failure === 'close')
        .map(({ host, calls }) => {
          const end = shownBy(calls).from + (promises.ejectFor ?? history.endedAt);
          const inTurn = calls.filter(
            (call, position) =>
              call.calledAt + latencyOf(call) < end &&
              calls.slice(0, position).every((earlier) => precedes(earlier, call)),
          );
          return {
            ...shownBy(inTurn),
            value: inTurn.length,
            seen: `${host} got ${inTurn.length} calls, one after another, while it closed every connection`,
          };
        }),
  });

/** Later calls may find a retry budget used up. */
export const retriesElsewhere = (promises: Promises): Checker =>
  limit({
    promise: 'retriesElsewhere',
    atMost: promises.retriesElsewhere ? 0 : undefined,
    unit: 'lost calls',
    anomaly: 'dead-backend',
    measure: (history) =>
      outagesOf(history, promises)
        .filter(({ failure, calls }) => failure === 'close' && calls.length > 0)
        .map(({ host, calls }) => {
          const first = calls.slice(0, 1);
          const value = unservedOf(history, promises, first).length;
          return {
            ...shownBy(first),
            value,
            seen: `${value ? 'no other' : 'another'} backend served the first call that failed at ${host}`,
          };
        }),
  });

/** Only a proxy that spreads its calls must return to a backend. One with a standby may stay there. */
export function isSpread(history: History, { backends }: Promises): boolean {
  const firstFault = history.faults[0]?.from ?? history.endedAt;
  return (
    new Set(
      forwardedTo(history, backends)
        .filter(({ startedAt }) => startedAt < firstFault)
        .map(({ host }) => host),
    ).size > 1
  );
}

export const recovers = (promises: Promises, size: number): Checker =>
  limit({
    promise: 'recovery',
    atMost: promises.recovery,
    unit: 'time',
    anomaly: 'slow-recovery',
    measure: (history) =>
      history.faults.flatMap(({ options, until: from = history.endedAt }, position) => {
        const target = isSpread(history, promises) ? String(options.target) : promises.backends.target;
        const back = forwardedTo(history, { target }, from)[0]?.call.calledAt ?? history.endedAt;
        const end = Math.min(back, history.faults[position + 1]?.from ?? back);
        const missed = history.operations.filter(
          ({ calledAt, returnedAt }) => returnedAt !== undefined && calledAt >= from && calledAt < end,
        );
        const needed = target === promises.backends.target ? 1 : callsPerBackend * size;
        const value = (missed.at(-needed)?.calledAt ?? from) - from;
        const seen =
          value > 0
            ? `after the fault, ${missed.length} calls missed ${target}, so it was left out for at least ${formatDuration(value)}`
            : `a call reached ${target} ${formatDuration(back - from)} after the fault`;
        return value === 0 && (end < back || back === history.endedAt)
          ? []
          : [{ ...shownBy(missed.slice(-needed)), from, value, seen }];
      }),
  });
