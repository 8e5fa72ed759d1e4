/** Infers from the calls of a history what is known about the circuit's state. */
import { succeeded } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import { itemAt } from '#harness/core/util/asserted';
import { assert } from '#harness/core/util/errors';
import { maxOf } from '#harness/core/util/sorted';
import { isClientError } from '../../parts/dependency/statuses.ts';
import {
  callsOf,
  type GuardedCall,
  mostCited,
  requestsOf,
  slackOf,
  usualTime,
  wasAnswered,
  wasRejected,
  wentThrough,
} from '../../parts/guarded/calls.ts';
import { includesStatus, successesToClose } from '../../parts/guarded/scenario.ts';
import { indicesOf } from '../../parts/history.ts';
import { remembered } from '../../parts/remembered.ts';
import type { Promises } from '../options.ts';
import { fewestFailures, type Result } from './threshold.ts';

/** One call, or several that overlap. */
export interface CallGroup extends Interval {
  readonly calls: readonly GuardedCall[];
  readonly requests: readonly StubExchange[];
  /** Only a call that was alone counts as `rejected` or `served`. Others may have met a limit on concurrent calls. */
  readonly outcome: 'rejected' | 'served' | 'failed' | 'unclear';
  /** The circuit may have been open since it was last known to be closed. Otherwise an admitted call is no trial. */
  readonly mayBeTrial: boolean;
  /** The circuit may have closed, and still reject some calls. */
  readonly mayRamp: boolean;
  /** The successes up to this one have closed the circuit. `afresh`: it has also forgotten its failures. */
  readonly closes: 'afresh' | 'yes' | 'no';
}

/** A service that is still starting may answer without its dependency. */
export function callsSinceReady(history: History, { dependency }: Promises): readonly GuardedCall[] {
  const calls = callsOf(history, dependency);
  const first = calls.findIndex(({ requests }) => requests.length > 0);
  return first < 0 || history.faults.length === 0 ? [] : calls.slice(first);
}

/** A call that took this much longer than usual may have timed out behind a fallback, or counted as slow. */
const slowness = milliseconds(100);

export function resultsOf(call: GuardedCall, usual: Nanos, promises: Promises): readonly Result[] {
  const { calledAt: from, returnedAt: to, requests, isAlone } = call;
  const failure = { from, to, mayHaveFailed: true };
  // A limit on concurrent calls may have failed any number of its attempts.
  if (!isAlone) return Array(fewestFailures(promises)).fill(failure);
  if (requests.length === 0) return wasRejected(call) ? [] : [failure];
  return requests.flatMap((request, position) => {
    const slowFrom = (position === 0 ? from : request.startedAt) + usual + slowness;
    const isIgnored = isClientError(request.outcome) && promises.ignoresClientErrors;
    // Some breakers count it as a success, and others not at all.
    if (isIgnored && (requests[position + 1]?.startedAt ?? to) <= slowFrom) return [];
    return { from, to, mayHaveFailed: to > slowFrom || !wasServed(request) || !succeeded(call) };
  });
}

export const roundsOf = remembered(findRounds);

/** What the rounds so far say about the circuit. */
interface Knowledge extends Pick<CallGroup, 'mayBeTrial' | 'mayRamp'> {
  /** Since it was last known to be closed. */
  readonly hasFailures: boolean;
}

/** The rounds that were served in a row. */
interface Successes {
  readonly count: number;
  readonly followRejection: boolean;
}

function findRounds(history: History, promises: Promises): readonly CallGroup[] {
  const all = callsSinceReady(history, promises);
  const usual = usualTime(all);
  const rounds: CallGroup[] = [];
  let known: Knowledge = { mayBeTrial: false, mayRamp: false, hasFailures: false };
  let successes: Successes = { count: 0, followRejection: false };
  for (const calls of overlapping(all)) {
    const [first] = calls;
    assert(first !== undefined, 'a round has a call');
    const seen = { calls, requests: requestsOf(calls), from: first.calledAt, to: maxOf(calls.map(lastEffectOf)) };
    const outcome = outcomeOf(calls, usual, promises);
    if (outcome === 'served') successes = { ...successes, count: successes.count + 1 };
    else successes = { count: 0, followRejection: outcome === 'rejected' };

    const previous = rounds.at(-1);
    const mayHaveOpenedUnseen =
      known.hasFailures && previous !== undefined && mayHaveWaited(history, previous, seen, promises);
    const mayBeTrial = known.mayBeTrial || mayHaveOpenedUnseen;
    const round = { ...seen, mayBeTrial, mayRamp: known.mayRamp, outcome, closes: closingBy(successes, promises) };
    rounds.push(round);
    known = knownAfter(round, known, promises);
  }
  return rounds;
}

function closingBy({ count, followRejection }: Successes, promises: Promises): CallGroup['closes'] {
  const { closesAfter, window, rampsUp } = promises;
  // A window keeps its failures, unless these successes were the trials of a half-open circuit.
  if (count === closesAfter && (window === undefined || followRejection)) return 'afresh';
  if (rampsUp || count < successesToClose(promises)) return 'no';
  return window === undefined ? 'afresh' : 'yes';
}

function knownAfter(round: CallGroup, before: Knowledge, { rampsUp = false }: Promises): Knowledge {
  const { outcome, calls, closes } = round;
  if (closes !== 'no') return { ...before, mayBeTrial: false, hasFailures: false };
  const mayHaveBeenRejected = outcome === 'rejected' || (outcome === 'unclear' && calls.length > 1);
  const mayBeTrial = round.mayBeTrial || mayHaveBeenRejected;
  const mayHavePassedTrial = mayBeTrial && (outcome === 'served' || outcome === 'unclear');
  return {
    mayBeTrial,
    mayRamp: before.mayRamp || (rampsUp && mayHavePassedTrial),
    hasFailures: before.hasFailures || outcome !== 'served',
  };
}

type Seen = Pick<CallGroup, 'calls' | 'requests' | 'from' | 'to'>;

/** Whether the circuit may have opened in one round, and been half open for a call of the next. */
export function mayHaveWaited(history: History, earlier: Seen, later: Seen, { resetTimeout }: Promises): boolean {
  const lastEnd = Math.min(itemAt(earlier.calls, 0).returnedAt, earlier.requests.at(-1)?.endedAt ?? earlier.to);
  const openedAt = earlier.calls.length > 1 ? earlier.from : lastEnd;
  const admittedAt = later.requests.at(later.calls.length > 1 ? -1 : 0)?.startedAt ?? later.to;
  return admittedAt - openedAt + slackOf(history, openedAt, later.to) >= earliestTrial * resetTimeout;
}

/** As a share of `resetTimeout`. */
export const earliestTrial = 0.9;

/** If a timeout outside the breaker ends a call, the breaker may still count its slow answer. */
const lastEffectOf = ({ returnedAt, requests }: GuardedCall): Nanos =>
  maxOf([
    returnedAt,
    ...requests
      .filter(({ failure }) => failure !== undefined && !failure.startsWith('hang'))
      .map(({ endedAt = 0 }) => endedAt),
  ]);

function overlapping(calls: readonly GuardedCall[]): GuardedCall[][] {
  const groups: GuardedCall[][] = [];
  let busyUntil = 0;
  for (const call of calls) {
    if (call.calledAt >= busyUntil) groups.push([]);
    groups.at(-1)?.push(call);
    busyUntil = Math.max(busyUntil, lastEffectOf(call));
  }
  return groups.map((group) => (group.length === 1 ? group : group.map((call) => ({ ...call, isAlone: false }))));
}

function outcomeOf(calls: readonly GuardedCall[], usual: Nanos, promises: Promises): CallGroup['outcome'] {
  if (calls.every((call) => hasFailed(call, promises))) return 'failed';
  if (calls.every((call) => call.isAlone && wasRejected(call))) return 'rejected';
  const isQuick = ({ calledAt, returnedAt }: GuardedCall): boolean => returnedAt - calledAt <= usual + slowness;
  return calls.every((call) => wentThrough(call) && isQuick(call)) ? 'served' : 'unclear';
}

/** Whether the breaker must count it as a failure. */
function hasFailed(call: GuardedCall, { opensOn }: Promises): boolean {
  const counts = ({ outcome, startedAt, endedAt = Number.POSITIVE_INFINITY }: StubExchange): boolean => {
    if (outcome === 'abandoned' || endedAt > call.returnedAt) return opensOn.includes('timeout');
    if (outcome === 'closed') return opensOn.includes('disconnect');
    const mayBeIgnoredTimeout = endedAt - startedAt > slowness && !opensOn.includes('timeout');
    return includesStatus(opensOn, outcome) && !mayBeIgnoredTimeout;
  };
  return (call.isAlone || call.isKeyed) && wasAnswered(call) && call.requests.length > 0 && call.requests.every(counts);
}

/** The calls of the rounds that end at this position. */
export const citedUpTo = (rounds: readonly CallGroup[], position: number, count = mostCited): number[] =>
  rounds
    .slice(Math.max(0, position + 1 - count), position + 1)
    .flatMap(({ calls }) => indicesOf(calls.slice(-mostCited)));
