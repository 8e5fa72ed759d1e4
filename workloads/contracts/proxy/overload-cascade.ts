/** Situations in which a proxy may make an overload of its backends worse. */
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import { needsPromise } from '../parts/definition.ts';
import { latencyOf, openAtOnce, shownBy } from '../parts/forwarding.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { checksOf } from './health-checks.ts';
import { unservedOf } from './outages.ts';
import { ownCheckPath, removalTime, scenario } from './scenario.ts';

const backendsHang = scenario({
  name: 'backends-hang',
  about: 'All backends pass their checks but answer no call, and more calls arrive than they may have open.',
  needs: [
    {
      text: 'a `maxRequests` of at most 100 for the test',
      isMet: ({ promises: { maxRequests = 0 } }) => maxRequests <= 100,
    },
  ],
  cycles: 1,
  checkers: ({ backends, maxRequests, deadline }) => [
    limit({
      promise: 'maxRequests',
      atMost: maxRequests,
      unit: 'requests',
      anomaly: 'overloaded-backend',
      measure: (history) => openAtOnce(history, backends),
    }),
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
    }),
  ],
  async steps({
    promises: {
      backends: { target },
      maxRequests = 5,
    },
    hosts,
    fail,
    volley,
    callsAt,
    untilUsed,
    giveUp,
  }) {
    const hang = await fail(target, { failure: 'hang', contains: 'key' });
    const sent = await volley((maxRequests + 3) * hosts.length);
    const { length } = callsAt(target, hang.since);
    if (length === 0) giveUp('no call reached a hanging backend');
    await hang.heal();
    await untilUsed(target);
    return `${sent.length} calls were sent at once, and ${length} of them hung at a backend`;
  },
});

const allChecksFail = scenario({
  name: 'all-checks-fail',
  about: 'Every backend fails its health checks, as under overload, but still serves calls.',
  needs: [needsPromise('failsOpen'), ownCheckPath],
  cycles: 1,
  checkers: (promises) => [
    limit({
      promise: 'failsOpen',
      atMost: 0,
      unit: 'calls',
      anomaly: 'goodput-collapse',
      measure: (history) =>
        history.faults.map(({ from, until = history.endedAt }) => {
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
    }),
  ],
  async steps({ promises, hosts, fail, call, until, soFar }) {
    const { backends, checkPath: contains = '', fall = 1 } = promises;
    const { since } = await fail(backends.target, { contains });
    const isOut = (host: string): boolean =>
      checksOf(soFar(), host, since).filter(({ outcome }) => outcome === 503).length > fall;
    await until(3 * removalTime(promises), `not every backend failed ${fall + 1} checks`, () => hosts.every(isOut));
    for (const _ of hosts) await call();
    return `${hosts.length} calls were sent after every backend had failed ${fall + 1} checks`;
  },
});

export const overloadCascade = [backendsHang, allChecksFail];
