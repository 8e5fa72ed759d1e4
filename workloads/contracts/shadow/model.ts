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
import { formatDuration, percent } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { seconds } from '#harness/core/model/define';
import type { Fault, History, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, unknown, type Verdict, valid } from '#harness/core/model/verdict';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { maxOf } from '#harness/core/util/sorted';
import { isRateLimited } from '../parts/completions.ts';
import type { Given } from '../parts/definition.ts';
import {
  callsOf,
  type Forwarded,
  forwardedTo,
  latencyOf,
  openAtOnce,
  shownBy,
} from '../parts/dependency/forwarding.ts';
import { injected, isOk } from '../parts/history.ts';
import { loneCalls, overlapsAny, spanOf } from '../parts/intervals.ts';
import { limit, type Measurement, noiseOf, notesOf } from '../parts/limits.ts';
import { heldUnderOverload } from '../parts/overload.ts';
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
    isReached: heldUnderOverload('maxCopies'),
    measure: (history) => openAtOnce(history, promises.shadow),
  }),
  productionUnaffected(promises),
  reports('false-divergence'),
  reports('missed-divergence'),
  copiesOnce(promises),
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

/** Calls may still queue for this long after production was slow. */
const backlogTime = seconds(1);

/** The calls before the first fault, without those of the start-up, and the calls during faults of the shadow alone. */
function phasesOf(history: History, { shadow }: Promises) {
  const { operations, endedAt } = history;
  const faults = injected(history, 'dependency');
  const calls = operations.slice(operations.findIndex(isOk) + 1).filter(({ returnedAt }) => returnedAt !== undefined);
  const isOwn = ({ options }: Fault): boolean => options.target === shadow.target;
  const metOwn = overlapsAny(faults.filter(isOwn).map(({ from, until }) => ({ from, to: Math.max(from, until - 1) })));
  const metOther = overlapsAny(
    faults.filter((fault) => !isOwn(fault)).map(({ from, until }) => ({ from, to: until + backlogTime })),
  );
  return {
    healthy: calls.filter(({ calledAt }) => calledAt < (faults[0]?.from ?? endedAt)),
    degraded: calls.filter((call) => metOwn({ from: call.calledAt, to: call.calledAt }) && !metOther(spanOf(call))),
  };
}

/** Even a share of 1 may lose a few copies. */
const bestEffort = 0.99;

/** Such a share takes too many calls to send them one after another. */
export const isSmall = (share: number): boolean => share < 0.1;

/** A correct mirror fails by chance in at most one of this many checks. A larger number needs more calls to find a wrong share. */
const checksPerFalseAlarm = 1e7;

/** Chernoff's bound: the chance of a count this far from the expected one is at most `exp(-surprise)`. */
export function isPlausible(copied: number, calls: number, share: number): boolean {
  const expected = Math.min(share, bestEffort);
  if (copied >= expected * calls && share >= bestEffort) return true;
  const term = (count: number, chance: number): number =>
    count === 0 ? 0 : count * Math.log(count / (calls * chance));
  const surprise = term(copied, expected) + term(calls - copied, 1 - expected);
  return surprise < Math.log(checksPerFalseAlarm);
}

const copiesShare = (promises: Promises): Checker => ({
  name: 'share',
  check(history) {
    const calls = phasesOf(history, promises).healthy.filter(isOk);
    const copied = new Set(callsOf(forwardedTo(history, promises.shadow)));
    const { length } = calls.filter((call) => copied.has(call));
    const seen = `${promises.shadow.target} got a copy with the key of ${length} of ${calls.length} calls (\`share\`: promised ${percent(promises.share)})`;
    // A burst may fill the queue of copies, so those of overlapping calls may be missing.
    const lone = new Set(loneCalls(history.operations));
    const shed = isSmall(promises.share) ? 0 : calls.filter((call) => !lone.has(call) && !copied.has(call)).length;
    const likeliest = Math.max(length, Math.min(length + shed, promises.share * calls.length));
    if (!isPlausible(likeliest, calls.length, promises.share))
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

const copiesOnce = ({ production, shadow, copiesOnce: isPromised }: Promises): Checker =>
  limit({
    promise: 'copiesOnce',
    atMost: isPromised ? 0 : undefined,
    unit: 'copies',
    anomaly: 'repeated-copy',
    measure(history) {
      const originals = groupBy(forwardedTo(history, production), ({ call }) => call);
      return groupsOf(forwardedTo(history, shadow), ({ call, host }) => `${call.index} ${host}`).map((copies) => {
        const [{ call, host }] = copies;
        // An HTTP client may repeat a request whose connection was closed.
        const { length } = copies.filter(({ outcome }) => outcome !== 'closed');
        const value = Math.max(0, length - (originals.get(call)?.length ?? 1));
        return {
          ...shownBy([call]),
          value,
          seen: value > 0 ? `${host} got ${length} copies of ${call.key}` : 'no copy was repeated',
        };
      });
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
  // One stall delays all the calls of a burst, so their number proves nothing.
  const lone = new Set(loneCalls(history.operations));
  const isClearlyLate = (call: Operation): boolean =>
    latencyOf(call) - usual > promises.addedDelay + noiseOf(history, shownBy([call]));
  const slowest = degraded
    .filter((call) => lone.has(call) || isClearlyLate(call))
    .toSorted((a, b) => latencyOf(b) - latencyOf(a))
    .filter((call, rank) => rank + 1 > stalledShare * degraded.length || !metStall(call))
    .slice(0, leastCalls);
  if (healthy.length === 0 || slowest.length < leastCalls) return [];
  const value = Math.max(0, Math.min(...slowest.map(latencyOf)) - usual);
  const baseline = `calls took at most ${formatDuration(usual)} while the shadow ${promises.shadow.target} was healthy`;
  const seen = `${baseline}. During its faults, ${leastCalls} took at least ${formatDuration(value)} longer`;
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
    const requests = forwardedTo(history, promises.production);
    // A limit on concurrency may refuse the rest.
    const admitted = new Set([...loneCalls(history.operations), ...callsOf(requests)]);
    const served = groupBy(requests.filter(wasServed), ({ call }) => call);
    const timesServed = (call: Operation): number => served.get(call)?.length ?? 0;
    function hasFailed(call: Operation): boolean {
      if (!admitted.has(call)) return false;
      if (isOk(call)) return timesServed(call) === 0;
      // A timeout is a matter for `addedDelay`, and a rate limit has nothing to do with the shadow.
      return !hasErrorKind(call.completion, 'timeout') && !isRateLimited(call.completion);
    }
    if (healthy.length === 0) return abstained('production', 'there was no call with a healthy shadow');
    if (healthy.some(hasFailed)) return unknown('production', 'not every call was served even with a healthy shadow');
    const usual = maxOf(healthy.map(timesServed));
    const failed = degraded.filter(hasFailed);
    const repeated = degraded.filter((call) => timesServed(call) > usual);
    if (repeated.length >= leastCalls)
      return affected(repeated, 'were repeated at production while only the shadow had a fault');
    if (failed.length >= leastCalls) return affected(failed, 'failed while only the shadow had a fault');
    if (failed.length + repeated.length > 0)
      return unknown('production', 'a call failed or was repeated, but too few to blame the shadow');
    return valid('production', `production served ${served.size} calls`);
  },
});
