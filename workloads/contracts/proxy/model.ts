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
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import type { Fault } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Given } from '../parts/definition.ts';
import { stubsOf } from '../parts/dependency.ts';
import { latencyOf, openAtOnce, shownBy } from '../parts/forwarding.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { healthChecks } from './health-checks.ts';
import type { Promises } from './options.ts';
import { passiveChecks, recovers, retriesElsewhere, unservedOf } from './outages.ts';

export function model({ promises, service }: Given<Promises>): readonly Checker[] {
  const { length: size } = stubsOf(service, 'backends', promises.backends);
  return [
    ...healthChecks(promises, size),
    passiveChecks(promises),
    retriesElsewhere(promises),
    limitsRequests(promises),
    keepsDeadline(promises),
    failsOpen(promises),
    recovers(promises, size),
  ];
}

const limitsRequests = ({ backends, maxRequests }: Promises): Checker =>
  limit({
    promise: 'maxRequests',
    atMost: maxRequests,
    unit: 'requests',
    anomaly: 'overloaded-backend',
    measure: (history) => openAtOnce(history, backends),
  });

const keepsDeadline = ({ deadline }: Promises): Checker =>
  limit({
    promise: 'deadline',
    atMost: deadline,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-answer',
    measure: ({ operations, faults }) =>
      operations
        .filter(({ calledAt }) => faults.some(({ from }) => from <= calledAt))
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
