/**
 * A mirror copies a share of its calls to the shadow, and neither clients nor production notice what the shadow does. Its report has
 * the calls whose two answers differ, and no others.
 *
 * This history is `production-affected`:
 *
 *     request to production  → HTTP 503
 *     copy to the shadow     → { host: 'v2' }
 *     call                   → { host: 'v2' }
 */
import { formatDuration, percent } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import { wasServed } from '../../../harness/core/measure/stub-traffic.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import {
  abstained,
  type Checker,
  invalid,
  measured,
  unknown,
  type Verdict,
  valid,
} from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { callsOf, type Forwarded, forwardedTo, latencyOf, openAtOnce, shownBy } from '../parts/forwarding.ts';
import { injected, isOk } from '../parts/history.ts';
import { limit, type Measurement, noiseOf, notesOf } from '../parts/limits.ts';
import { maxOf } from '../parts/sorted.ts';
import type { Promises } from './options.ts';

export const model = ({ promises }: Given<Promises>): readonly Checker[] => [
  copiesShare(promises),
  exactCopies(promises),
  limit({
    promise: 'addedDelay',
    atMost: promises.addedDelay,
    unit: 'time',
    anomaly: 'late-answer',
    measure: (history) => delaysOf(history, promises),
  }),
  limit({
    promise: 'maxCopies',
    atMost: promises.maxCopies,
    unit: 'requests',
    anomaly: 'too-many-copies',
    measure: (history) => openAtOnce(history, promises.shadow),
  }),
  productionUnaffected(promises),
  reports('false-divergence'),
  reports('missed-divergence'),
];

/** A history does not have the results of hooks, so the steps note what `divergences` returned. */
const reports = (anomaly: string): Checker =>
  limit({
    promise: anomaly,
    atMost: 0,
    unit: 'calls',
    anomaly,
    measure: (history) => notesOf<Measurement>(history, anomaly),
  });

const failure = (checker: string, name: string, because: string, calls: readonly Operation[]): Verdict =>
  invalid(checker, [{ name, because, operations: calls.map(({ index }) => index), at: shownBy(calls).to }], because);

/** The calls before the first fault, without those of the start-up, and the calls during faults of the shadow. */
function phasesOf(history: History, { shadow }: Promises) {
  const { operations, endedAt } = history;
  const faults = injected(history, 'dependency');
  const calls = operations.slice(operations.findIndex(isOk) + 1).filter(({ returnedAt }) => returnedAt !== undefined);
  const own = faults.filter(({ options }) => options.target === shadow.target);
  return {
    healthy: calls.filter(({ calledAt }) => calledAt < (faults[0]?.from ?? endedAt)),
    degraded: calls.filter(({ calledAt }) => own.some(({ from, until }) => calledAt >= from && calledAt < until)),
  };
}

/** Chernoff's bound, at one in ten million. Mirroring is best effort, so even a share of 1 may lose a few copies. */
export function isPlausible(copied: number, calls: number, share: number): boolean {
  const expected = Math.min(share, 0.99);
  const term = (count: number, chance: number): number =>
    count === 0 ? 0 : count * Math.log(count / (calls * chance));
  return term(copied, expected) + term(calls - copied, 1 - expected) < Math.log(1e7);
}

const copiesShare = (promises: Promises): Checker => ({
  name: 'share',
  check(history) {
    const calls = phasesOf(history, promises).healthy.filter(isOk);
    const copied = new Set(callsOf(forwardedTo(history, promises.shadow)));
    const { length } = calls.filter((call) => copied.has(call));
    const seen = `${promises.shadow.target} got a copy with the key of ${length} of ${calls.length} calls (\`share\`: promised ${percent(promises.share)})`;
    if (!isPlausible(length, calls.length, promises.share))
      return failure('share', 'wrong-share', `Wrong share: ${seen}.`, calls);
    return length === 0 ? abstained('share', seen) : measured(valid('share', `${seen}.`));
  },
});

const exactCopies = ({ production, shadow, exactCopies: isPromised }: Promises): Checker =>
  limit({
    promise: 'exactCopies',
    atMost: isPromised ? 0 : undefined,
    unit: 'copies',
    anomaly: 'altered-copy',
    measure(history) {
      const originals = groupBy(forwardedTo(history, production), ({ call }) => call);
      const contentOf = ({ method, path, text }: Forwarded): string => `${method} ${path} ${text}`.trim();
      const altered = forwardedTo(history, shadow).filter((copy) =>
        originals.get(copy.call)?.every((one) => contentOf(one) !== contentOf(copy)),
      );
      const example = altered[0] === undefined ? '' : `, such as \`${contentOf(altered[0]).slice(0, 100)}\``;
      return [
        {
          ...shownBy(callsOf(altered)),
          value: altered.length,
          seen: `${altered.length} copies differed from the request to production${example}`,
        },
      ];
    },
  });

/** One slow, failed or repeated call may be the host's doing. */
export const leastCalls = 3;

/** Among thousands of calls, this share may meet a stall of the host without making the result inconclusive. */
const stalledShare = 0.01;

export function delaysOf(history: History, promises: Promises): readonly Measurement[] {
  const { healthy, degraded } = phasesOf(history, promises);
  const usual = maxOf(healthy.map(latencyOf));
  const metStall = (call: Operation): boolean => latencyOf(call) - usual <= noiseOf(history, shownBy([call]));
  const slowest = degraded
    .toSorted((a, b) => latencyOf(b) - latencyOf(a))
    .filter((call, rank) => rank + 1 > stalledShare * degraded.length || !metStall(call))
    .slice(0, leastCalls);
  if (healthy.length === 0 || slowest.length < leastCalls) return [];
  const value = Math.max(0, Math.min(...slowest.map(latencyOf)) - usual);
  const seen = `${leastCalls} calls took at least ${formatDuration(value)} longer than any with a healthy shadow`;
  return [{ ...shownBy(degraded.filter((call) => slowest.includes(call))), value, seen }];
}

const productionUnaffected = (promises: Promises): Checker => ({
  name: 'production',
  check(history) {
    const { healthy, degraded } = phasesOf(history, promises);
    const affected = (calls: readonly Operation[], how: string): Verdict =>
      failure('production', 'production-affected', `Production affected: ${calls.length} calls ${how}.`, calls);
    const leaked = callsOf(
      forwardedTo(history, promises.shadow).filter(({ host, call: { completion } }) =>
        JSON.stringify(completion.output ?? null).includes(JSON.stringify({ host })),
      ),
    );
    if (leaked.length > 0) return affected(leaked, "returned the shadow's answer");
    const served = groupBy(forwardedTo(history, promises.production).filter(wasServed), ({ call }) => call);
    const timesServed = (call: Operation): number => served.get(call)?.length ?? 0;
    // A timeout is a matter for `addedDelay`, and a rate limit has nothing to do with the shadow.
    const hasFailed = (call: Operation): boolean =>
      call.completion.type === 'ok'
        ? timesServed(call) === 0
        : !hasErrorKind(call.completion, 'timeout') && !call.completion.error.startsWith('HTTP 429');
    if (healthy.length === 0) return abstained('production', 'there was no call with a healthy shadow');
    if (healthy.some(hasFailed)) return unknown('production', 'not every call was served even with a healthy shadow');
    const usual = maxOf(healthy.map(timesServed));
    const [failed, repeated] = [degraded.filter(hasFailed), degraded.filter((call) => timesServed(call) > usual)];
    if (repeated.length >= leastCalls)
      return affected(repeated, 'were repeated at production while only the shadow had a fault');
    if (failed.length >= leastCalls) return affected(failed, 'failed while only the shadow had a fault');
    if (failed.length + repeated.length > 0)
      return unknown('production', 'a call failed or was repeated, but too few to blame the shadow');
    return valid('production', `production served ${served.size} calls`);
  },
});
