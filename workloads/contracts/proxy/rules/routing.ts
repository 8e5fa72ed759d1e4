/** Checks which of the working backends a call went to. */
import { atLeastProbability, atMostProbability } from '#checkers/lib/binomial';
import type { Interval } from '#harness/core/measure/phases';
import type { Fault, Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, valid } from '#harness/core/model/verdict';
import { forwardedTo, shownBy } from '../../parts/dependency/forwarding.ts';
import { endOf } from '../../parts/history.ts';
import { loneCalls, never, overlapsAny, spanOf } from '../../parts/intervals.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';

/** For one backend in one stretch of calls. A long run has many. */
const falseAlarmRate = 1e-9;
/** A balancer may give a backend all of its turns in a row, so a short stretch proves nothing. */
const shortestStretch = 300;

export const followsWeights = (promises: Promises, hosts: readonly string[]): Checker => ({
  name: 'weights',
  check(history) {
    const { weights, backends, recovery } = promises;
    if (weights === undefined) return abstained('weights', 'not promised');
    const total = weights.reduce((sum, weight) => sum + weight);
    const hostOf = new Map(forwardedTo(history, backends).map(({ call, host }) => [call, host]));
    const metFault = disturbedBy(history.faults, recovery);
    const newest = new Map(history.operations.map((call) => [call.key, call]));
    const calls = loneCalls(history.operations).filter(
      (call) => hostOf.has(call) && !metFault(spanOf(call)) && newest.get(call.key) === call,
    );
    const stretches = stretchesOf(calls).filter(({ length }) => length >= shortestStretch);
    if (stretches.length === 0) return abstained('weights', 'too few calls came one after another');
    const promised = `(\`weights\`: promised ${weights.join(', ')})`;
    const seen: string[] = [];
    for (const stretch of stretches) {
      const counts = hosts.map((host) => stretch.filter((call) => hostOf.get(call) === host).length);
      seen.push(counts.join(', '));
      if (counts.every((count, position) => isLikely(count, stretch.length, (weights[position] ?? 0) / total)))
        continue;
      const because = `Unbalanced load: the backends got ${counts.join(', ')} of ${stretch.length} calls while all of them worked ${promised}.`;
      const { operations = [], to: at } = shownBy(stretch);
      return invalid('weights', [{ name: 'unbalanced-load', because, operations, at }], because);
    }
    return measured(valid('weights', `the backends got ${seen.join(' and then ')} calls ${promised}.`));
  },
});

export const keepsAffinity = ({ backends, recovery, sticky }: Promises): Checker =>
  limit({
    promise: 'sticky',
    atMost: sticky ? 0 : undefined,
    unit: 'calls',
    anomaly: 'lost-affinity',
    measure(history) {
      const requests = forwardedTo(history, backends);
      const metFault = disturbedBy(history.faults, recovery);
      // A backend that stands in for another need not keep the key.
      const homes = new Map(
        requests
          .filter(({ call }) => !metFault(spanOf(call)))
          .toReversed()
          .map((request) => [request.call.key, request]),
      );
      const failedAt = new Map(history.faults.toReversed().map(({ options, from }) => [options.target, from]));
      return requests.flatMap(({ call, host }) => {
        const home = homes.get(call.key);
        if (home === undefined || home.call.index >= call.index) return [];
        if ([home.host, backends.target].some((target) => (failedAt.get(target) ?? never) <= endOf(call))) return [];
        const hasMoved = host !== home.host;
        const seen = hasMoved
          ? `${call.key} went to ${host}, although ${home.host} had served it and still worked`
          : 'no key left a working backend';
        return { ...shownBy([home.call, call]), value: Number(hasMoved), seen };
      });
    },
  });

/** Splits the calls wherever the history has another operation between two of them. */
function stretchesOf(calls: readonly Operation[]): Operation[][] {
  const stretches: Operation[][] = [];
  let nextIndex: number | undefined;
  for (const call of calls) {
    if (call.index !== nextIndex) stretches.push([]);
    stretches.at(-1)?.push(call);
    nextIndex = call.index + 1;
  }
  return stretches;
}

const disturbedBy = (faults: readonly Fault[], recovery: Nanos): ((span: Interval) => boolean) =>
  overlapsAny(faults.map(({ from, until = never }) => ({ from, to: until + recovery + transitMargin })));

const isLikely = (count: number, calls: number, share: number): boolean =>
  Math.min(atMostProbability(count, calls, share), atLeastProbability(count, calls, share)) > falseAlarmRate;
