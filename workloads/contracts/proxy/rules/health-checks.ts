/** Compares the calls that a backend got with the health checks that it had answered by then. */
import { counted, formatDuration } from '#harness/core/measure/format';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import type { History, Nanos } from '#harness/core/model/types';
import { type Anomaly, type Checker, invalid } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { countBefore, requestsTo } from '../../parts/dependency/dependency.ts';
import { callsOf, type Forwarded, forwardedTo, shownBy } from '../../parts/dependency/forwarding.ts';
import { keysOf } from '../../parts/dependency/keys.ts';
import { endOf, injected } from '../../parts/history.ts';
import { limit, noiseOf } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { type CheckResult, failuresAtEnd, isStillRising } from './check-results.ts';
import { callsPerBackend, outagesOf, whileOthersWork } from './outages.ts';

/** The finished checks of one backend by the node that forwards the calls. */
export function checksOf(history: History, target: string, since: Nanos = 0): readonly StubExchange[] {
  const node = forwardedTo(history, { target }).at(-1)?.from;
  return requestsTo(history, { target }, since).filter(
    (one) => (node === undefined || one.from === node) && one.outcome !== undefined && keysOf(one).length === 0,
  );
}

/** Some HTTP clients repeat a request at once if its connection is closed, so the proxy never sees that failure. */
export const isRepeated = (check: StubExchange, next: StubExchange | undefined, within: Nanos): boolean =>
  check.outcome === 'closed' && next !== undefined && next.startedAt - check.startedAt < within;

/** @param size the number of backends */
export function healthChecks(promises: Promises, size: number): readonly Checker[] {
  const { checkInterval, checkTimeout = 0, fall = 1, rise = 1 } = promises;
  if (checkInterval === undefined) return [];
  const active = { ...promises, checkInterval, checkTimeout, fall, rise };
  return [keepsFall(active, size), keepsRise(active), keepsInterval(active)];
}

/** The promises of a proxy that has active checks. */
interface ActiveChecks extends Promises {
  readonly checkInterval: Nanos;
  readonly checkTimeout: Nanos;
  readonly fall: number;
  readonly rise: number;
}

/** The proxy sent a call to a backend with faults, although it had a choice. */
interface Decision {
  readonly host: string;
  readonly shown: ReturnType<typeof shownBy>;
  /** The results that it had time to act on. */
  readonly likely: readonly CheckResult[];
  /** The same, even on a busy host. */
  readonly certain: readonly CheckResult[];
}

/** Older results are not looked at, so that the work for each call does not grow with the history. */
const spareChecks = 20;
/** The share of `checkInterval` that a proxy gets to act on a failed check. With less, a call on its way would be blamed. */
const reactionShare = 0.5;

function decisionsOf(history: History, promises: ActiveChecks): Decision[] {
  const { checkInterval, fall, rise } = promises;
  const grace = reactionShare * checkInterval;
  const hosts = new Set(outagesOf(history, promises).map(({ host }) => host));
  return [...hosts].flatMap((host) => {
    const checks = checksOf(history, host);
    return whileOthersWork(history, promises, host).map((request) => {
      const ofCall = shownBy([request.call]);
      const next = countBefore(checks, request.startedAt + 1);
      const firstDeciding = Math.max(0, next - fall - rise);
      const recent = checks.slice(Math.max(0, firstDeciding - spareChecks), next + 1);
      return {
        host,
        // The checks that should have decided the call belong to the evidence.
        shown: { ...ofCall, from: checks[firstDeciding]?.startedAt ?? ofCall.from },
        likely: resultsBefore(request, recent, grace),
        certain: resultsBefore(request, recent, grace + noiseOf(history, ofCall)),
      };
    });
  });
}

/** The passed checks that the proxy may have known of, and the failed ones that it had `grace` to act on. */
function resultsBefore(request: Forwarded, checks: readonly StubExchange[], grace: Nanos): CheckResult[] {
  return checks.flatMap((check, position): CheckResult[] => {
    if (isRepeated(check, checks[position + 1], grace)) return [];
    if (wasServed(check)) return check.startedAt <= request.startedAt ? ['passed'] : [];
    return hasEndedBy(check, request.call.calledAt - grace) ? ['failed'] : [];
  });
}

const hasEndedBy = ({ endedAt }: StubExchange, time: Nanos): boolean => endedAt !== undefined && endedAt <= time;

/** A backend is removed after `fall` failed checks at the latest, and not after a single one. */
function keepsFall(promises: ActiveChecks, size: number): Checker {
  const removesInTime = limit({
    promise: 'fall',
    atMost: promises.fall,
    unit: 'checks',
    anomaly: 'dead-backend',
    measure: (history) =>
      decisionsOf(history, promises).map(({ host, shown, likely, certain }) => {
        const failures = failuresAtEnd(likely);
        const value = failures + 1;
        const seen = `${host} still got a call after ${failures} failed checks in a row, so its removal takes at least ${value}`;
        return { ...shown, value, noise: failures - failuresAtEnd(certain), seen };
      }),
  });
  return {
    name: 'fall',
    check(history) {
      const early = promises.fall > 1 ? earlyRemoval(history, promises, size) : undefined;
      return early === undefined ? removesInTime.check(history) : invalid('fall', [early], early.because);
    },
  };
}

const keepsRise = (promises: ActiveChecks): Checker =>
  limit({
    promise: 'rise',
    atMost: 0,
    unit: 'calls',
    anomaly: 'health-flapping',
    measure(history) {
      const { fall, rise } = promises;
      const early = decisionsOf(history, promises).filter(({ likely }) => isStillRising(likely, fall, rise));
      const proven = early.filter(({ certain }) => isStillRising(certain, fall, rise));
      const example = proven[0] ?? early[0];
      const extent = `The run has ${counted(early.length, 'such call')}`;
      const seen =
        example === undefined
          ? `no backend that had failed ${fall} checks in a row got a call before it had passed ${rise} in a row`
          : `${example.host} failed ${fall} or more checks in a row, and got a call before it had passed ${rise} in a row. ${extent}`;
      const shown = proven[0]?.shown ?? shownBy([]);
      return [{ ...shown, value: early.length, noise: early.length - proven.length, seen }];
    },
  });

/** Without it, a proxy whose timers drift would fail. */
const sparePauses = 1;

/** Divides the time from the start of an outage to the backend's last call among the checks in it. */
const keepsInterval = (promises: ActiveChecks): Checker =>
  limit({
    promise: 'checkInterval',
    atMost: promises.checkInterval,
    unit: 'time',
    anomaly: 'dead-backend',
    measure: (history) =>
      [...groupBy(outagesOf(history, promises), ({ host }) => host)].flatMap(([host, outages]) => {
        const checks = checksOf(history, host);
        return outages.flatMap(({ from, failure, calls }) => {
          const call = calls.at(-1);
          if (call === undefined) return [];
          const begun = checks.slice(countBefore(checks, from), countBefore(checks, call.calledAt + 1));
          const ended = begun.filter((check) => hasEndedBy(check, call.calledAt)).length;
          const pauses = ended + 1 + sparePauses;
          const elapsed = call.calledAt - from;
          const timeOfCheck = failure === 'hang' ? promises.checkTimeout : 0;
          const value = Math.max(0, elapsed / pauses - timeOfCheck);
          const lateCall = `${host} still got a call ${formatDuration(elapsed)} after it began to ${failure === 'hang' ? 'hang' : 'fail'}`;
          const seen = `${lateCall}, and ${ended} checks had ended, which is a pause of at least ${formatDuration(value)}`;
          return [{ ...shownBy([call]), from, value, seen }];
        });
      }),
  });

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
    const seen = `${host} got none of the ${missed.length} calls that followed a single failed check`;
    const because = `Health flapping: ${seen}, in ${misses.length} of ${tries.length} tries (\`fall\`: promised ${fall} in a row).`;
    return { name: 'health-flapping', because, operations: missed.map(({ index }) => index), at: shownBy(missed).to };
  }
  return undefined;
}
