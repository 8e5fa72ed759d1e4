/**
 * Measures the time to the first success after each fault and each heal. It fails only if a time limit is set.
 *
 * The clock starts at the first call after the heal, because an idle system cannot be unavailable. A recovery that
 * another fault interrupts is not checked.
 *
 * Anomaly: `unavailable`.
 */

import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import { injectedFaults } from '../../harness/core/measure/phases.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { Fault, History, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { refuseUnknownOptions } from '../lib/options.ts';

export interface RecoveryOptions {
  /** An operation must succeed within this time after each heal, in ms. Default: no limit. */
  readonly withinMs?: number;
  /** The actions that count, such as `['write']`. Default: all. */
  readonly actions?: readonly string[];
}

/**
 * @example recovery({ withinMs: 5000, actions: ['write'] })
 * @throws HarnessError for an unknown option
 */
export function recovery(options: RecoveryOptions = {}): Checker {
  refuseUnknownOptions('recovery', options, ['withinMs', 'actions']);
  return recoveryChecker('recovery', options.withinMs, options.actions);
}

export const recoveryChecker = (name: string, withinMs?: number, actions?: readonly string[]): Checker => ({
  name,
  check(history) {
    const operations = history.operations.filter(({ action }) => actions === undefined || actions.includes(action));
    if (actions !== undefined && operations.length === 0) {
      return unknown(name, `no operation had one of the \`actions\`: ${actions.join(', ')}`);
    }
    return check(name, { ...history, operations }, withinMs === undefined ? undefined : milliseconds(withinMs));
  },
});

type Success = Operation & { readonly returnedAt: Nanos };

function check(name: string, history: History, limit: Nanos | undefined): Verdict {
  const { operations, endedAt } = history;
  const successes = operations
    .filter((operation): operation is Success => succeeded(operation) && operation.returnedAt !== undefined)
    .sort((a, b) => a.returnedAt - b.returnedAt);
  const waitSince = (time: Nanos): Wait | undefined => {
    const from = operations.find(({ calledAt }) => calledAt >= time)?.calledAt;
    return from === undefined
      ? undefined
      : { from, to: successes.find(({ calledAt }) => calledAt >= time)?.returnedAt };
  };
  const faults = injectedFaults(history);
  const anomalies: Anomaly[] = [];
  let checked = 0;
  const rows = faults.map((fault) => {
    const { id, nemesis, what, from, until } = fault;
    const afterHeal = until === undefined ? undefined : waitSince(until);
    if (limit !== undefined && until !== undefined && afterHeal !== undefined) {
      const deadline = afterHeal.from + limit;
      const interrupted =
        endedAt < deadline || faults.some((other) => other.id !== id && overlaps(other, until, deadline));
      const late = (afterHeal.to ?? Number.POSITIVE_INFINITY) > deadline;
      if (!interrupted || !late) checked++;
      if (!interrupted && late) anomalies.push(unavailable(operations, fault, until, deadline, limit));
    }
    return { id, nemesis, what, toAnswerMs: lengthMs(waitSince(from)), toRecoveryMs: lengthMs(afterHeal) };
  });
  const gap = longestGap(successes, endedAt);
  const details = { ok: successes.length, all: operations.length, longestGapMs: gap / 1e6, faults: rows };
  const recoveries = rows.flatMap(({ toRecoveryMs }) => toRecoveryMs ?? []);
  const slowest = recoveries.length === 0 ? '' : `, slowest recovery ${formatDuration(Math.max(...recoveries) * 1e6)}`;
  const text = `${formatCount(successes.length)} of ${formatCount(operations.length)} succeeded, longest gap ${formatDuration(gap)}${slowest}`;
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  if (limit !== undefined && checked === 0 && faults.length > 0) {
    return unknown(name, `${text}; no heal was followed by ${formatDuration(limit)} of fault-free load`, details);
  }
  return valid(name, text, details);
}

/** From the first call after some point to the first success of any call after that point, if there was one. */
interface Wait {
  readonly from: Nanos;
  readonly to: Nanos | undefined;
}

const lengthMs = (wait: Wait | undefined): number | null =>
  wait?.to === undefined ? null : (wait.to - wait.from) / 1e6;

/** Unlike `isDisturbed`, this excludes the end points: faults that are healed together do not interrupt each other's recovery. */
const overlaps = (fault: Fault, from: Nanos, to: Nanos): boolean =>
  fault.from < to && (fault.until ?? Number.POSITIVE_INFINITY) > from;

function unavailable(
  operations: readonly Operation[],
  { nemesis, what }: Fault,
  healedAt: Nanos,
  deadline: Nanos,
  limit: Nanos,
): Anomaly {
  const calls = operations.filter(({ calledAt }) => calledAt >= healedAt && calledAt <= deadline);
  return {
    name: 'unavailable',
    because: `Unavailable: after ${nemesis} (${what}) was healed at ${formatDuration(healedAt)}, none of ${formatCount(calls.length)} operations succeeded in time (limit: ${formatDuration(limit)}).`,
    operations: calls.slice(0, 10).map(({ index }) => index),
    at: deadline,
  };
}

/** The longest time without a success, including the time before the first and after the last. */
function longestGap(successes: readonly Success[], endedAt: Nanos): Nanos {
  let last: Nanos = 0;
  let longest: Nanos = 0;
  for (const { returnedAt } of successes) {
    longest = Math.max(longest, returnedAt - last);
    last = returnedAt;
  }
  return Math.max(longest, endedAt - last);
}
