/** What a circuit breaker owes once it has opened. */
import { breaches } from '../../../checkers/lib/breaches.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { JsonObject } from '../../../harness/core/model/types.ts';
import { errorOf } from '../parts/answers.ts';

/** How long a breaker stays open. */
export const openMs = 2000;

/** An ill back-end says how many requests it had in flight. What reaches it after the first rejection is a probe. */
export const singleProbes = breaches({
  name: 'single-probes',
  anomaly: 'probe-herd',
  what: 'probes',
  cases({ operations }) {
    const opened = operations.find((call) => errorOf(call) === 'open')?.returnedAt ?? Number.POSITIVE_INFINITY;
    return operations.flatMap((call) => {
      const inFlight = Number(/(\d+) in flight/.exec(errorOf(call))?.[1] ?? 0);
      if (inFlight === 0 || call.calledAt <= opened) return [];
      const breach =
        inFlight > 1
          ? `Operation ${call.index} was one of ${inFlight} probes at once of a back-end that is still ill.`
          : undefined;
      return [{ at: call.calledAt, operations: [call.index], breach }];
    });
  },
});

/** The last look at a breaker that has opened, where no call came for twice its wait. */
export const leavesOpen = breaches({
  name: 'leaves-open',
  anomaly: 'stuck-open',
  what: 'looks at a breaker that had opened and was left alone',
  cases({ operations, observations }) {
    const last = observations.findLast(({ state }) => 'openBreakers' in (state as JsonObject));
    if (last === undefined || !operations.some((call) => errorOf(call) === 'open')) return [];
    const idle = last.at - operations.reduce((latest, { returnedAt = last.at }) => Math.max(latest, returnedAt), 0);
    if (idle < milliseconds(2 * openMs)) return [];
    const breach = `The breaker says it is open ${Math.round(idle / 1e6)} ms after the last call; it was to wait ${openMs} ms.`;
    return [{ at: last.at, breach: (last.state as JsonObject).openBreakers === 0 ? undefined : breach }];
  },
});
