/** Checks where calls went while backends were failing, and afterwards. */

import { formatDuration } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { Fault, History, Json, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { ascending, countWhile } from '#harness/core/util/sorted';
import { countBefore, requestsTo } from '../../parts/dependency/dependency.ts';
import { callsOf, type Forwarded, forwardedTo, shownBy } from '../../parts/dependency/forwarding.ts';
import { endOf } from '../../parts/history.ts';
import { calledIn, faultSpanOf, loneCalls, overlapsAny } from '../../parts/intervals.ts';
import { limit } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';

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

/** A time in which one backend failed every request. */
interface Outage {
  readonly host: string;
  readonly failure: Json | undefined;
  readonly from: Nanos;
  /** Those that it got. */
  readonly calls: readonly Operation[];
}

export function outagesOf(history: History, promises: Promises): Outage[] {
  const faults = history.faults.filter(
    ({ nemesis, options }) =>
      nemesis === 'dependency' && options.target !== promises.backends.target && !options.contains,
  );
  return [...groupBy(faults, ({ options }) => String(options.target))].flatMap(([host, own]) => {
    const requests = whileOthersWork(history, promises, host);
    return own.map(({ options: { failure }, from, until = history.endedAt }) => {
      const during = requests.slice(countBefore(requests, from), countBefore(requests, until));
      return { host, failure, from, calls: callsOf(during).filter(({ calledAt }) => calledAt >= from) };
    });
  });
}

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
    measure(history) {
      const { ejectFor = history.endedAt } = promises;
      // An earlier failure may have started a window that ends in the middle of the count.
      const hadFault = overlapsAny(history.faults.map(faultSpanOf));
      return outagesOf(history, promises)
        .filter(({ failure, from }) => failure === 'close' && !hadFault({ from: from - ejectFor, to: from - 1 }))
        .map(({ host, calls }) => {
          const end = shownBy(calls).from + ejectFor;
          const inTurn = loneCalls(calls.toSorted((a, b) => a.index - b.index)).filter((call) => endOf(call) < end);
          return {
            ...shownBy(inTurn),
            value: inTurn.length,
            seen: `${host} got ${inTurn.length} calls, one after another, while it closed every connection`,
          };
        });
    },
  });

/** Later calls may find a retry budget used up, and a burst may find the other backends full. */
export const retriesElsewhere = (promises: Promises): Checker =>
  limit({
    promise: 'retriesElsewhere',
    atMost: promises.retriesElsewhere ? 0 : undefined,
    unit: 'lost calls',
    anomaly: 'dead-backend',
    measure: (history) =>
      outagesOf(history, promises)
        .filter(({ failure, from }) => failure === 'close' && from === history.faults[0]?.from)
        .filter(({ calls }) => loneCalls(history.operations).some((call) => call === calls[0]))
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
    measure(history) {
      const spreads = isSpread(history, promises);
      const targetOf = ({ options }: Fault): string => (spreads ? String(options.target) : promises.backends.target);
      const targets = [...new Set(history.faults.map(targetOf))];
      const callTimes = new Map(
        targets.map((target) => [target, ascending(forwardedTo(history, { target }).map(({ call }) => call.calledAt))]),
      );
      return history.faults.flatMap((fault, position) => {
        const { until: from = history.endedAt } = fault;
        const target = targetOf(fault);
        const times = callTimes.get(target) ?? [];
        const back = times[countWhile(times, (time) => time < from)] ?? history.endedAt;
        const end = Math.min(back, history.faults[position + 1]?.from ?? back);
        const missed = calledIn(history.operations, { from, to: end }).filter(
          ({ returnedAt }) => returnedAt !== undefined,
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
      });
    },
  });
