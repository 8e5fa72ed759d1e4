/**
 * A circuit stays closed below its threshold and opens at it. It then rejects calls for `resetTimeout`, and after that admits a few
 * trials. Its state is inferred from the calls that reach the dependency.
 *
 * With `failures: 3`, this history is a `false-positive`:
 *
 *     call  → its request gets HTTP 503
 *     call  → rejected without a request
 */
import { breaches, type Case } from '#checkers/lib/breaches';
import { formatLongDuration } from '#harness/core/measure/format';
import { succeeded } from '#harness/core/measure/outcomes';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { History } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import type { Candidate, Given } from '../parts/definition.ts';
import { countBefore, nameOf } from '../parts/dependency/dependency.ts';
import { slackOf } from '../parts/guarded/calls.ts';
import { effectRules, withoutFallback } from '../parts/guarded/effects.ts';
import { sparesOthers } from '../parts/guarded/isolation.ts';
import { indicesOf } from '../parts/history.ts';
import { limit, type Measurement, transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { opens, opensAtRate, staysClosed, streaksOf } from './rules/opening.ts';
import { citedUpTo, earliestTrial, mayHaveWaited, roundsOf } from './rules/rounds.ts';

export const model = (given: Given<Promises>): readonly Checker[] => [
  ...[staysClosed, opens, opensAtRate, staysOpen, halfOpens, reopens, limitsTrials].map((rule) => rule(given.promises)),
  sparesOthers(given.promises.dependency),
  ...effectRules(given),
];

export const candidates = ({ promises }: Given<Promises>): Candidate[] => [
  withoutFallback,
  // With several trials, most breakers wait for all of them.
  { promise: 'reopensAtOnce', value: true, isUsual: promises.trials === 1 },
  // Their rules also pass a history that lacks the situation.
  { promise: 'ignoresClientErrors', value: true, rule: 'stays-closed', isPartlyTested: true },
  { promise: 'closesAfter', value: promises.trials ?? 1, rule: 'stays-closed', isPartlyTested: true },
  { promise: 'ignoresLateSuccess', value: true, rule: 'stays-open', isPartlyTested: true },
  // If the service has a limit on trials, the rule proposes that.
  { promise: 'trials', value: 1, isPartlyTested: true },
];

const staysOpen = (promises: Promises): Checker =>
  breaches({
    name: 'stays-open',
    anomaly: 'early-trial',
    what: 'open periods',
    cases(history) {
      const rounds = roundsOf(promises.ignoresLateSuccess ? withoutSlowCalls(history, promises) : history, promises);
      const admitted = [...rounds.entries()].filter(([, { requests }]) => requests.length > 0);
      return admitted.flatMap(([position, { outcome, from, mayRamp }], order): Case[] => {
        const [, trial] = admitted[order + 1] ?? [];
        const hasOpened = outcome === 'failed' && !mayRamp && rounds[position + 1]?.outcome === 'rejected';
        if (!hasOpened || trial === undefined) return [];
        const at = itemAt(trial.requests, 0).startedAt;
        if (at - from >= earliestTrial * promises.resetTimeout) return [{ at, breach: undefined }];
        const seen = `the circuit was open for at most ${formatLongDuration(at - from)}`;
        const breach = `Early trial: ${seen} (\`resetTimeout\`: promised ${formatLongDuration(promises.resetTimeout)}).`;
        return [{ at, operations: [...citedUpTo(rounds, position + 1), ...indicesOf(trial.calls)], breach }];
      });
    },
  });

/**
 * A call that the closed circuit admitted, and whose only request waits at the dependency, overlaps all others meanwhile. Without it,
 * each of them is alone.
 */
function withoutSlowCalls(history: History, promises: Promises): History {
  const slow = roundsOf(history, promises).flatMap(({ calls: [call, next], mayBeTrial }) => {
    const request = call?.requests[0];
    if (call === undefined || next === undefined || request === undefined || mayBeTrial || !succeeded(call)) return [];
    const { startedAt, endedAt = 0 } = request;
    return wasServed(request) && startedAt <= next.calledAt && endedAt >= next.returnedAt ? call : [];
  });
  const indices = new Set(indicesOf(slow));
  return { ...history, operations: history.operations.filter(({ index }) => !indices.has(index)) };
}

/** The margin is at most a tenth of `resetTimeout`, or it would hide that a short one is far too late. */
const marginDivisor = 10;

const halfOpens = (promises: Promises): Checker =>
  limit({
    promise: promises.maxResetTimeout === undefined ? 'resetTimeout' : 'maxResetTimeout',
    atMost: promises.maxResetTimeout ?? promises.resetTimeout,
    margin: Math.min(transitMargin, promises.resetTimeout / marginDivisor),
    unit: 'time',
    anomaly: 'stuck-open',
    measure(history) {
      // The position of the last round that could have opened the circuit.
      let opener: number | undefined;
      let hasFailures = false;
      return roundsOf(history, promises).flatMap(({ outcome, mayRamp, calls, from: to }, position, rounds) => {
        if (outcome !== 'rejected') {
          hasFailures ||= outcome !== 'served';
          // A success can open a circuit too, by completing `minimumCalls` or a set of trials.
          if (hasFailures || promises.failureRate !== undefined) opener = position;
          return [];
        }
        hasFailures = false;
        if (opener === undefined || mayRamp) return [];
        const from = itemAt(rounds, opener).to;
        const seen = `a call was rejected ${formatLongDuration(to - from)} after the last one that could have opened the circuit`;
        return { from, to, value: to - from, seen, operations: [...citedUpTo(rounds, opener), ...indicesOf(calls)] };
      });
    },
  });

const reopens = (promises: Promises): Checker =>
  breaches({
    name: 'reopensAtOnce',
    anomaly: 'stuck-closed',
    what: 'failed trials',
    cases(history) {
      const { reopensAtOnce, closesAfter = 1 } = promises;
      if (!reopensAtOnce) return [];
      // How many more successes close the circuit. 0 unless it is known to be half open.
      let needed = 0;
      return roundsOf(history, promises).flatMap((round, position, rounds): Case[] => {
        const { outcome, mayRamp } = round;
        const isFailedTrial = needed > 0 && outcome === 'failed';
        if (outcome === 'served') needed--;
        else if (outcome === 'rejected' && !mayRamp) needed = closesAfter;
        else needed = 0;
        const next = rounds[position + 1];
        if (!isFailedTrial || next === undefined || mayHaveWaited(history, round, next, promises)) return [];
        const wasAdmitted = next.requests.length > 0;
        const breach = `Stuck closed: a call reached ${nameOf(promises.dependency)} right after a failed trial (\`reopensAtOnce\`: promised).`;
        return [{ at: next.to, operations: citedUpTo(rounds, position + 1), breach: wasAdmitted ? breach : undefined }];
      });
    },
  });

/** The calls that a half-open circuit admitted before any of them had ended. */
const herdsOf = (history: History, promises: Promises): (Measurement & { readonly isLimited: boolean })[] =>
  roundsOf(history, promises).flatMap(({ calls, requests, mayRamp, to: end }, position, rounds) => {
    const from = requests[0]?.startedAt;
    if (rounds[position - 1]?.outcome !== 'rejected' || mayRamp || calls.length < 2 || from === undefined) return [];
    const slack = slackOf(history, from, end);
    // The stub may learn of a closed connection only after the request that took its place.
    const ends = requests.map(({ outcome, endedAt = end }) => endedAt - (outcome === 'abandoned' ? slack : 0));
    // Some breakers admit another trial after each `resetTimeout`.
    const nextTrial = from + earliestTrial * promises.resetTimeout - slack;
    const to = ends.reduce((a, b) => Math.min(a, b), nextTrial);
    const held = requests.slice(0, countBefore(requests, to));
    const lastArrival = held.at(-1)?.startedAt ?? from;
    // A retry is not another call.
    const open = calls.filter(
      ({ returnedAt, requests: [first] }) => returnedAt >= lastArrival && first !== undefined && first.startedAt < to,
    );
    const value = Math.min(held.length, open.length);
    const seen = `the half-open circuit admitted ${value} of ${calls.length} calls at once`;
    const isLimited = calls.filter((call) => call.returnedAt > from && call.calledAt < to - slack).length > value;
    return { from, to: lastArrival, value, seen, isLimited, operations: citedUpTo(rounds, position) };
  });

const limitsTrials = (promises: Promises): Checker =>
  limit({
    promise: 'trials',
    atMost: promises.trials,
    unit: promises.trials === 1 ? 'call' : 'calls',
    anomaly: 'half-open-herd',
    isReached: (history) => herdsOf(history, promises).some(({ isLimited }) => isLimited),
    measure: (history) => [
      ...herdsOf(history, promises),
      ...streaksOf(history, roundsOf(history, promises), promises)
        .filter(({ start }) => start === 'half-open')
        .map((streak) => ({ ...streak, seen: `the half-open circuit admitted ${streak.value} of the failing calls` })),
    ],
  });
