/**
 * A load balancer sends calls to the backends that work. It removes one that fails and takes it back, neither earlier nor later than
 * promised, and it does not add to an overload.
 *
 * With `fall: 2`, this history is a `dead-backend`:
 *
 *     check of web-1  → HTTP 503
 *     check of web-1  → HTTP 503
 *     call            → forwarded to web-1
 */
import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { Fault } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import type { Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency/dependency.ts';
import { forwardedTo, latencyOf, openAtOnce, shownBy } from '../parts/dependency/forwarding.ts';
import { never } from '../parts/intervals.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { heldUnderOverload } from '../parts/overload.ts';
import type { Promises } from './options.ts';
import { healthChecks } from './rules/health-checks.ts';
import { passiveChecks, recovers, retriesElsewhere, unservedOf } from './rules/outages.ts';
import { followsWeights, keepsAffinity } from './rules/routing.ts';

export function model({ promises, service }: Given<Promises>): readonly Checker[] {
  const hosts = stubsOf(service, 'backends', promises.backends).map(({ host }) => host);
  const size = hosts.length;
  return [
    ...healthChecks(promises, size),
    passiveChecks(promises),
    retriesElsewhere(promises),
    limitsRequests(promises),
    keepsDeadline(promises),
    failsOpen(promises),
    recovers(promises, size),
    limitsAttempts(promises),
    followsWeights(promises, hosts),
    keepsAffinity(promises),
  ];
}

const limitsRequests = ({ backends, maxRequests }: Promises): Checker =>
  limit({
    promise: 'maxRequests',
    atMost: maxRequests,
    unit: 'requests',
    anomaly: 'overloaded-backend',
    isReached: heldUnderOverload('maxRequests'),
    measure: (history) => openAtOnce(history, backends),
  });

const limitsAttempts = ({ backends, maxAttempts }: Promises): Checker =>
  limit({
    promise: 'maxAttempts',
    atMost: maxAttempts,
    unit: 'requests',
    anomaly: 'too-many-attempts',
    isReached: () => true,
    measure: (history) =>
      [...groupBy(forwardedTo(history, backends), ({ call }) => call)]
        .filter(([, requests]) => requests.length > 1 || !wasServed(requests[0]))
        .map(([call, requests]) => {
          // An HTTP client may repeat a request by itself if a connection that it has used before is closed.
          const { length } = requests.filter(
            ({ outcome, host }, position) => outcome !== 'closed' || requests[position + 1]?.host !== host,
          );
          return {
            ...shownBy([call]),
            value: length,
            seen: `a call was forwarded ${length === 1 ? 'once' : `${length} times`}`,
          };
        }),
  });

const keepsDeadline = ({ deadline }: Promises): Checker =>
  limit({
    promise: 'deadline',
    atMost: deadline,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-answer',
    isReached: heldUnderOverload('deadline'),
    measure: ({ operations, faults }) =>
      operations
        .filter(({ calledAt }) => (faults[0]?.from ?? never) <= calledAt)
        .map((call) => ({
          ...shownBy([call]),
          value: latencyOf(call),
          seen: `a call had no answer for ${formatDuration(latencyOf(call))}`,
        })),
  });

const failsEveryCheck = ({ options }: Fault, { backends, checkPath }: Promises): boolean =>
  checkPath !== undefined && options.target === backends.target && options.contains === checkPath;

const failsOpen = (promises: Promises): Checker =>
  limit({
    promise: 'failsOpen',
    atMost: promises.failsOpen ? 0 : undefined,
    unit: 'calls',
    anomaly: 'goodput-collapse',
    measure: (history) =>
      history.faults
        .filter((fault) => failsEveryCheck(fault, promises))
        .map(({ from, until = history.endedAt }) => {
          const calls = history.operations.filter(({ calledAt }) => calledAt >= from && calledAt < until);
          const lost = unservedOf(history, promises, calls);
          const noise = lost.filter(({ completion }) => hasErrorKind(completion, 'timeout')).length;
          return {
            ...shownBy(lost),
            value: lost.length,
            noise,
            seen: `no backend served ${lost.length} of ${calls.length} calls while only the checks failed`,
          };
        }),
  });
