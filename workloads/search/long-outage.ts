/**
 * Finds an outage between the faults of a search. The service may be back by the end of the run, so the recovery phase alone
 * would miss it.
 */

import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { recoveryAnomalies } from '../../harness/core/measure/no-recovery.ts';
import { isOk, succeeded } from '../../harness/core/measure/outcomes.ts';
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import { commonestError } from '../../harness/core/measure/serving.ts';
import { onlyReads } from '../../harness/core/model/effects.ts';
import { hookFault, type Situation, situationNote } from '../../harness/core/model/steps.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid } from '../../harness/core/model/verdict.ts';

const name = 'outage';
const citedFailures = 5;
const never = Number.POSITIVE_INFINITY;

/** Failed requests that no success and no fault separates. */
export interface Streak extends Interval {
  readonly failures: readonly Operation[];
  /** The end of the last fault before it, or 0. */
  readonly healedAt: Nanos;
}

type Kind = (one: Operation) => boolean;

const endOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt;

/** The times without any fault. The last has no end, unless a fault is still active. */
function faultFreeTimes(history: History): Interval[] {
  const faults = injectedFaults(history).filter(({ nemesis }) => nemesis !== hookFault);
  const intervals: Interval[] = [];
  let healedAt = 0;
  for (const { from, until = never } of faults.sort((a, b) => a.from - b.from)) {
    if (from > healedAt) intervals.push({ from: healedAt, to: from });
    healedAt = Math.max(healedAt, until);
  }
  return healedAt === never ? intervals : [...intervals, { from: healedAt, to: never }];
}

/** Finds the streak of such requests around a time. Undefined unless one of them has succeeded before. */
export function failuresAround(history: History, at: Nanos, isAsked: Kind): Streak | undefined {
  const healed = faultFreeTimes(history).find(({ from, to }) => from <= at && at <= to);
  const asked = history.operations.filter((one) => one.returnedAt !== undefined && isAsked(one));
  const successTimes = asked.filter(succeeded).map(endOf);
  const lastSuccess = successTimes.reduce((last, time) => (time <= at ? Math.max(last, time) : last), -1);
  const nextSuccess = successTimes.reduce((next, time) => (time > at ? Math.min(next, time) : next), never);
  if (healed === undefined || lastSuccess < 0) return undefined;
  const [since, until] = [Math.max(lastSuccess, healed.from), Math.min(nextSuccess, healed.to)];
  const failures = asked.filter((one) => !succeeded(one) && one.calledAt >= since && endOf(one) <= until);
  const [first] = failures;
  if (first === undefined) return undefined;
  const to = failures.reduce((last, one) => Math.max(last, endOf(one)), 0);
  return { from: first.calledAt, to, failures, healedAt: healed.from };
}

interface Allowance {
  /** How much longer the interval may have taken because the host was busy. */
  noiseOf(history: History, interval: Interval): Nanos;
  /** Whether the service need not serve after the faults of this history. */
  isExcepted(history: History): boolean;
}

/** Reports `no-recovery`, or `unavailable` without a fault, if requests failed for longer than `recoverWithin` while no fault was active. */
export const longOutage = ({ noiseOf, isExcepted }: Allowance): Checker => ({
  name,
  check(history) {
    const limit = history.header.load?.recoverWithin ?? 0;
    const streaks = limit === 0 ? [] : [...streaksAtGivingUp(history), ...streaksBetweenFaults(history, limit)];
    const outage = streaks.find((streak) => streak.to - streak.from > limit + noiseOf(history, streak));
    if (outage === undefined || recoveryAnomalies(history).length > 0 || isExcepted(history))
      return abstained(name, 'no long outage ended before the run did');
    const anomaly = anomalyOf(outage, limit);
    return invalid(name, [anomaly], anomaly.because);
  },
});

/** A service that only answers reads is down too. */
const kinds: readonly Kind[] = [() => true, (one) => !onlyReads({}, one)];

/** The steps have insisted on the action that failed last, so its failures alone are an outage. */
function streaksAtGivingUp(history: History): Streak[] {
  const ending = history.events.findLast(({ kind, name: note }) => kind === 'note' && note === situationNote);
  if (ending === undefined || (ending.data as Situation).arose) return [];
  const last = history.operations.findLast((one) => one.phase !== 'final' && !isOk(one));
  const isLastAction: Kind = ({ action }) => action === last?.action;
  return [...kinds, isLastAction].flatMap((kind) => failuresAround(history, ending.at, kind) ?? []);
}

/** Each outage that is longer than the limit includes a time that is a multiple of it after a heal. */
function streaksBetweenFaults(history: History, limit: Nanos): Streak[] {
  const end = history.operations.at(-1)?.calledAt ?? 0;
  return faultFreeTimes(history).flatMap(({ from, to }) => {
    const count = Math.max(0, Math.floor((Math.min(to, end) - from) / limit));
    const times = Array.from({ length: count }, (_, index) => from + (index + 1) * limit);
    return times
      .flatMap((at) => kinds.flatMap((kind) => failuresAround(history, at, kind) ?? []))
      .filter((streak) => wasAskedThroughout(streak, history, limit));
  });
}

/** A few failures with a silence between them prove nothing, and neither do the refusals of followers. */
function wasAskedThroughout({ from, to, failures }: Streak, { operations }: History, limit: Nanos): boolean {
  let askedUntil = from;
  for (const failure of failures) {
    if (failure.calledAt - askedUntil > limit / 4) return false;
    askedUntil = Math.max(askedUntil, endOf(failure));
  }
  const askedLate = new Set(failures.filter((one) => endOf(one) > (from + to) / 2).map(({ node }) => node));
  return operations.every((one) => !isOk(one) || askedLate.has(one.node));
}

function anomalyOf({ from, to, failures, healedAt }: Streak, limit: Nanos): Anomaly {
  const [anomaly, title] = healedAt === 0 ? ['unavailable', 'Unavailable'] : ['no-recovery', 'No recovery'];
  const faults = healedAt === 0 ? 'There was no fault' : `The last fault was healed at ${formatDuration(healedAt)}`;
  const actions = [...new Set(failures.map(({ action }) => `\`${action}\``))].join(', ');
  const fact = `all ${formatCount(failures.length)} attempts of ${actions} failed for ${formatDuration(to - from)} (${commonestError(failures)})`;
  const cited = new Set([...failures.slice(0, citedFailures), ...failures.slice(-1)]);
  return {
    name: anomaly,
    because: `${title}: ${fact}. ${faults}, and \`scenario.recoverWithin\` allows ${formatDuration(limit)}.`,
    operations: [...cited].map(({ index }) => index),
    at: from,
  };
}
