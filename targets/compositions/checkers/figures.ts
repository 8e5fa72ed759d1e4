/** Helpers that select and measure operations for the checkers and claims of compositions. */

import { percent } from '#harness/core/measure/format';
import { percentile } from '#harness/core/measure/latency';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { Claim } from '../../catalogue/flaws.ts';

export const isOk = ({ completion }: Operation): boolean => completion.type === 'ok';

export const tookMs = ({ calledAt, returnedAt = Number.POSITIVE_INFINITY }: Operation): number =>
  (returnedAt - calledAt) / 1e6;

export const medianMs = (calls: readonly Operation[]): number => percentile(calls.map(tookMs), 0.5) ?? Number.NaN;

export const shareOf = <Item>(all: readonly Item[], counts: (item: Item) => boolean): number =>
  all.filter(counts).length / all.length;

/** Returns the operations invoked in the interval, excluding the final reads. */
export const callsBetween = (
  { operations }: History,
  from: Nanos,
  to = Number.POSITIVE_INFINITY,
): readonly Operation[] =>
  operations.filter(({ calledAt, phase }) => phase !== 'final' && calledAt >= from && calledAt < to);

/** Returns the operations invoked during the first fault, starting `after` its injection. */
export function callsInFault(history: History, after: Nanos = 0): readonly Operation[] {
  const [fault] = history.faults;
  return fault === undefined ? [] : callsBetween(history, fault.from + after, fault.until);
}

/** A claim that the fixed variant passes this checker under the faults of its run. */
export const holdsUnderFaults = (id: string, quote: string, checker: Checker): Claim => ({
  id,
  quote,
  measure({ fixed }) {
    if (fixed === undefined || fixed.faults.length === 0) return undefined;
    const verdict = checker.check(fixed);
    if (verdict.valid === 'unknown') return undefined;
    const faults = [...new Set(fixed.faults.map(({ nemesis }) => nemesis))].join(', ');
    const share = percent(shareOf(callsBetween(fixed, 0), isOk));
    return {
      measured: `under ${faults}, ${share} of all calls succeeded; ${checker.name}: ${verdict.summary}`,
      holds: verdict.valid === 'valid',
    };
  },
});
