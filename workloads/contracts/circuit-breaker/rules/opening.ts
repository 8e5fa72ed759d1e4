/** The rules about a closed circuit: it opens at its threshold, and not below. */
import { breaches, type Case } from '#checkers/lib/breaches';
import type { Interval } from '#harness/core/measure/phases';
import type { History, Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { countWhile } from '#harness/core/util/sorted';
import { nameOf } from '../../parts/dependency/dependency.ts';
import { mostCited, usualTime } from '../../parts/guarded/calls.ts';
import { narrowerListHint, successesToClose } from '../../parts/guarded/scenario.ts';
import { limit, type Measurement } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { type CallGroup, callsSinceReady, citedUpTo, mayHaveWaited, resultsOf, roundsOf } from './rounds.ts';
import {
  describeFailures,
  describeThreshold,
  mayOpen,
  mostFailures,
  type Result,
  windowsRemembered,
} from './threshold.ts';

export const staysClosed = (promises: Promises): Checker =>
  breaches({
    name: 'stays-closed',
    anomaly: 'false-positive',
    what: 'openings of the circuit',
    cases(history) {
      const usual = usualTime(callsSinceReady(history, promises));
      let results: Result[] = [];
      // The number of results when the circuit was last known to be closed. Undefined once it has opened.
      let closedAt: number | undefined = 0;
      return roundsOf(history, promises).flatMap(({ calls, outcome, closes, from: at }, position, rounds): Case[] => {
        for (const call of calls) results.push(...resultsOf(call, usual, promises));
        if (closes === 'afresh') results = [];
        if (closes !== 'no') closedAt = results.length;
        if (outcome !== 'rejected' || closedAt === undefined) return [];
        results = results.slice(firstInWindow(results, closedAt, promises));
        closedAt = undefined;
        if (mayOpen(promises, results)) return [{ at, breach: undefined }];
        const seen = `a call did not reach ${nameOf(promises.dependency)} although the threshold was never met`;
        const exception = promises.ignoresClientErrors ? ', apart from client errors' : '';
        const failures = `At most ${describeFailures(promises, results)} had failed${exception}`;
        const breach = `Opened too early: ${seen}. ${failures} (${describeThreshold(promises)}).`;
        return [{ at, operations: citedUpTo(rounds, position), breach }];
      });
    },
  });

/** The position of the oldest result that the window may have held after that many. */
function firstInWindow(results: readonly Result[], count: number, promises: Promises): number {
  const { window } = promises;
  const now = results[count - 1]?.from ?? 0;
  if (window?.time !== undefined) {
    const oldest = results.findIndex(({ to }) => now - to <= windowsRemembered.atMost * window.time);
    return Math.max(0, oldest);
  }
  // Only a success certainly takes a place in the window, and a trial may not.
  let places = (window?.calls ?? 0) + (promises.trials ?? successesToClose(promises));
  let first = count;
  while (first > 0 && places > 0) {
    first--;
    if (!results[first]?.mayHaveFailed) places--;
  }
  return first;
}

/** Failed calls in a row, so close together that the circuit cannot have been open between them. */
export interface Streak extends Omit<Measurement, 'seen'> {
  /** What the circuit was when the first of them was admitted. */
  readonly start: 'closed' | 'half-open' | 'either';
}

/** One for each failed call that was alone. Calls that overlap may all be admitted before the first has failed. */
export function streaksOf(history: History, rounds: readonly CallGroup[], promises: Promises): Streak[] {
  const memory = windowsRemembered.atLeast * (promises.window?.time ?? Number.POSITIVE_INFINITY);
  let first = 0;
  let value = 0;
  let wasOpen = false;
  return rounds.flatMap((round, position): Streak[] => {
    const { calls, outcome, to, mayRamp, mayBeTrial } = round;
    if (outcome !== 'failed') {
      first = position + 1;
      value = 0;
      wasOpen = outcome === 'rejected' && !mayRamp;
      return [];
    }
    if (mayHaveWaited(history, rounds[position - 1] ?? round, round, promises)) {
      first = position;
      value = 0;
    }
    value += calls.length;
    while (first < position && to - itemAt(rounds, first).from >= memory) {
      value -= itemAt(rounds, first).calls.length;
      first++;
    }
    if (calls.length > 1) return [];
    const operations = citedUpTo(rounds, position, Math.min(mostCited, position + 1 - first));
    const unlessOpen = mayBeTrial ? 'either' : 'closed';
    return [{ from: itemAt(rounds, first).from, to, value, operations, start: wasOpen ? 'half-open' : unlessOpen }];
  });
}

/** Returns a function that counts the calls in an interval that may lower the failure rate, with those that are still remembered. */
function successCounter(rounds: readonly CallGroup[], { window }: Promises): (interval: Interval) => number {
  const memory = windowsRemembered.atMost * (window?.time ?? Number.POSITIVE_INFINITY);
  const ends = rounds.filter(({ outcome }) => outcome !== 'failed').flatMap(({ calls, to }) => calls.map(() => to));
  return ({ from, to }) => countWhile(ends, (at) => at <= to) - countWhile(ends, (at) => at <= from - memory);
}

export function opens(promises: Promises): Checker {
  const promise = promises.failures === undefined ? 'failureRate' : 'failures';
  const { trials = successesToClose(promises) } = promises;
  return {
    name: promise,
    check(history) {
      const rounds = roundsOf(history, promises);
      const successesIn = successCounter(rounds, promises);
      const [worst] = streaksOf(history, rounds, promises)
        .filter(({ start }) => start !== 'half-open')
        .map((streak) => ({
          ...streak,
          atMost: mostFailures(promises, successesIn(streak)) + (streak.start === 'closed' ? 0 : trials),
        }))
        .sort((a, b) => b.value / b.atMost - a.value / a.atMost);
      const seen = `the longest run of failed calls that reached ${nameOf(promises.dependency)} was ${worst?.value}`;
      const measure = (): Measurement[] => (worst === undefined ? [] : [{ ...worst, seen }]);
      const rule = limit({ promise, atMost: worst?.atMost, unit: 'in a row', anomaly: 'stuck-closed', measure });
      const verdict = rule.check(history);
      const anomalies = verdict.anomalies.map((anomaly) => ({
        ...anomaly,
        because: anomaly.because + hintFor(anomaly.operations, rounds, promises),
      }));
      return { ...verdict, anomalies };
    },
  };
}

/** Names a narrower `opensOn`, without the statuses that these calls met. */
function hintFor(operations: readonly number[], rounds: readonly CallGroup[], { opensOn }: Promises): string {
  const cited = rounds.flatMap(({ calls }) => calls).filter(({ index }) => operations.includes(index));
  const outcomes = cited.flatMap(({ requests }) => requests.map(({ outcome }) => outcome));
  return narrowerListHint('opensOn', opensOn, outcomes);
}

/** A success between the failures does not reset a rate. */
export const opensAtRate = (promises: Promises): Checker =>
  breaches({
    name: 'opens-at-rate',
    anomaly: 'stuck-closed',
    what: 'failures between successes',
    cases(history) {
      const { failureRate, window } = promises;
      if (failureRate === undefined || window === undefined) return [];
      const rounds = roundsOf(history, promises);
      const successesIn = successCounter(rounds, promises);
      const isCounted = (round: CallGroup | undefined): boolean =>
        round?.calls.length === 1 && !round.mayBeTrial && (round.outcome === 'served' || round.outcome === 'failed');
      let first = 0;
      let failed = 0;
      return rounds.flatMap((round, position): Case[] => {
        if (!isCounted(round)) {
          first = position + 1;
          failed = 0;
          return [];
        }
        const { outcome, to } = round;
        const from = (): Nanos => itemAt(rounds, first).from;
        const isTooLong = (): boolean =>
          window.time === undefined
            ? position - first >= window.calls
            : to - from() >= windowsRemembered.atLeast * window.time;
        if (outcome === 'failed') failed++;
        while (first < position && isTooLong()) {
          if (itemAt(rounds, first).outcome === 'failed') failed--;
          first++;
        }
        const size = position + 1 - first;
        if (outcome !== 'failed' || failed === size || !isCounted(rounds[position + 1])) return [];
        const mustOpen =
          window.time === undefined
            ? size === window.calls && failed / size > failureRate
            : failed >= mostFailures(promises, successesIn({ from: from(), to }));
        if (!mustOpen) return [{ at: to, breach: undefined }];
        const seen = `a call reached ${nameOf(promises.dependency)} after ${failed} of the last ${size} had failed`;
        const breach = `Stuck closed: ${seen} (${describeThreshold(promises)}).`;
        return [{ at: to, operations: citedUpTo(rounds, position + 1), breach }];
      });
    },
  });
