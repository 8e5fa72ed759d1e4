/** Compares the calls that a backend got with the health checks that it had answered by then. */
import { counted, formatDuration } from '../../../harness/core/measure/format.ts';
import { type StubExchange, wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import type { History, Nanos } from '../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { countBefore, requestsTo } from '../parts/dependency.ts';
import { callsOf, type Forwarded, forwardedTo, shownBy } from '../parts/forwarding.ts';
import { endOf, injected } from '../parts/history.ts';
import { keysOf } from '../parts/keys.ts';
import { limit, noiseOf } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { callsPerBackend, outagesOf, whileOthersWork } from './outages.ts';

/** The finished checks of one backend by the node that forwards the calls. */
export function checksOf(history: History, target: string, since: Nanos = 0): readonly StubExchange[] {
  const node = forwardedTo(history, { target }).at(-1)?.from;
  return requestsTo(history, { target }, since).filter(
    (one) => one.from === (node ?? one.from) && one.outcome !== undefined && keysOf(one).length === 0,
  );
}

/** Some HTTP clients repeat a request at once if its connection is closed, so the proxy never sees that failure. */
export const isRepeated = (check: StubExchange, next: StubExchange | undefined, within: Nanos): boolean =>
  check.outcome === 'closed' && next !== undefined && next.startedAt - check.startedAt < within;

/** Older results are not looked at, so that the work for each call does not grow with the history. */
const spareChecks = 20;

/** @param size the number of backends */
export function healthChecks(promises: Promises, size: number): readonly Checker[] {
  const { checkInterval, checkTimeout = 0, fall = 1, rise = 1 } = promises;
  if (checkInterval === undefined) return [];
  /** For each call to a backend with faults: its results so far, and those that are certain even on a busy host. */
  const decisionsOf = (history: History) =>
    [...new Set(outagesOf(history, promises).map(({ host }) => host))].flatMap((host) => {
      const checks = checksOf(history, host);
      return whileOthersWork(history, promises, host).map((request) => {
        const shown = shownBy([request.call]);
        const next = countBefore(checks, request.startedAt + 1);
        const recent = checks.slice(Math.max(0, next - fall - rise - spareChecks), next + 1);
        const known = (noise: Nanos): string => resultsBefore(request, recent, checkInterval / 2 + noise);
        // The checks that should have decided the call belong to the evidence.
        const from = checks[Math.max(0, next - fall - rise)]?.startedAt ?? shown.from;
        return { host, shown: { ...shown, from }, likely: known(0), certain: known(noiseOf(history, shown)) };
      });
    });
  const failuresIn = (results: string): number => results.length - 1 - results.lastIndexOf('+');
  const isEarly = (results: string): boolean => {
    const [, ...afterRemovals] = results.split('-'.repeat(fall));
    const since = afterRemovals.at(-1) ?? '';
    return since.includes('+') && !since.includes('+'.repeat(rise));
  };
  const removesInTime = limit({
    promise: 'fall',
    atMost: fall,
    unit: 'checks',
    anomaly: 'dead-backend',
    measure: (history) =>
      decisionsOf(history).map(({ host, shown, likely, certain }) => ({
        ...shown,
        value: failuresIn(likely) + 1,
        noise: failuresIn(likely) - failuresIn(certain),
        seen: `${host} still got a call after ${failuresIn(likely)} failed checks in a row, so its removal takes at least ${failuresIn(likely) + 1}`,
      })),
  });
  return [
    {
      name: 'fall',
      check(history) {
        const early = fall > 1 ? earlyRemoval(history, promises, size) : undefined;
        return early === undefined ? removesInTime.check(history) : invalid('fall', [early], early.because);
      },
    },
    limit({
      promise: 'rise',
      atMost: 0,
      unit: 'calls',
      anomaly: 'health-flapping',
      measure(history) {
        const early = decisionsOf(history).filter(({ likely }) => isEarly(likely));
        const proven = early.filter(({ certain }) => isEarly(certain));
        const { host } = proven[0] ?? early[0] ?? {};
        const seen =
          host === undefined
            ? `no backend that had failed ${fall} checks in a row got a call before it had passed ${rise} in a row`
            : `${host} failed ${fall} or more checks in a row, and got a call before it had passed ${rise} in a row. The run has ${counted(early.length, 'such call')}`;
        return [
          { ...(proven[0]?.shown ?? shownBy([])), value: early.length, noise: early.length - proven.length, seen },
        ];
      },
    }),
    limit({
      promise: 'checkInterval',
      atMost: checkInterval,
      unit: 'time',
      anomaly: 'dead-backend',
      measure: (history) =>
        [...groupBy(outagesOf(history, promises), ({ host }) => host)].flatMap(([host, outages]) => {
          const checks = checksOf(history, host);
          return outages.flatMap(({ from, failure, calls }) =>
            calls.slice(-1).map((call) => {
              const begun = checks.slice(countBefore(checks, from), countBefore(checks, call.calledAt + 1));
              const { length } = begun.filter(({ endedAt = 0 }) => endedAt <= call.calledAt);
              // A spare interval allows for timers that drift.
              const value = Math.max(
                0,
                (call.calledAt - from) / (length + 2) - (failure === 'hang' ? checkTimeout : 0),
              );
              const seen = `${host} still got a call ${formatDuration(call.calledAt - from)} after it began to ${failure === 'hang' ? 'hang' : 'fail'}, and ${length} checks had ended, which is a pause of at least ${formatDuration(value)}`;
              return { ...shownBy([call]), from, value, seen };
            }),
          );
        }),
    }),
  ];
}

/** A few calls may miss a backend by chance, or because of a slow check. */
const leastMisses = 3;

/** Finds a backend that again and again got no call between a single failed check and the next one. */
export function earlyRemoval(history: History, { checkPath, fall }: Promises, size: number): Anomaly | undefined {
  const faults = injected(history, 'dependency').filter(
    ({ options }) => options.contains === checkPath && options.times === 1,
  );
  for (const [host, tries] of groupBy(faults, ({ options }) => String(options.target))) {
    const checks = checksOf(history, host);
    const reached = new Set(callsOf(forwardedTo(history, { target: host })));
    const misses = tries.flatMap(({ from, until }) => {
      const position = checks.findIndex((one) => one.startedAt >= from && one.startedAt <= until && !wasServed(one));
      const [previous, failed, next] = [checks[position - 1], checks[position], checks[position + 1]];
      if (failed === undefined || next === undefined || (previous !== undefined && !wasServed(previous))) return [];
      const calls = history.operations.filter(
        (call) => call.calledAt >= failed.startedAt && endOf(call) < next.startedAt,
      );
      return calls.some((call) => reached.has(call)) ? [] : [calls];
    });
    const missed = misses.flat();
    if (misses.length < leastMisses || missed.length < callsPerBackend * size) continue;
    const because = `Health flapping: ${host} got none of the ${missed.length} calls that followed a single failed check, in ${misses.length} of ${tries.length} tries (\`fall\`: promised ${fall} in a row).`;
    return { name: 'health-flapping', because, operations: missed.map(({ index }) => index), at: shownBy(missed).to };
  }
  return undefined;
}

/** A `+` for each passed check that the proxy may have known of, and a `-` for each failed one that it had `grace` to act on. */
const resultsBefore = ({ call, startedAt }: Forwarded, checks: readonly StubExchange[], grace: Nanos): string =>
  checks
    .filter((check, position) => !isRepeated(check, checks[position + 1], grace))
    .filter((check) =>
      wasServed(check) ? check.startedAt <= startedAt : (check.endedAt ?? 0) + grace <= call.calledAt,
    )
    .map((check) => (wasServed(check) ? '+' : '-'))
    .join('');
