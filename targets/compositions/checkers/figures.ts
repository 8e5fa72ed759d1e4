/** What the checkers and the claims of compositions count. */

import { quantile } from '../../../harness/core/measure/series.ts';
import type { Claim } from '../../../harness/core/model/pattern.ts';
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';

export const isOk = ({ completion }: Operation): boolean => completion.type === 'ok';

export const tookMs = ({ calledAt, returnedAt = Number.POSITIVE_INFINITY }: Operation): number =>
  (returnedAt - calledAt) / 1e6;

export const medianMs = (calls: readonly Operation[]): number => quantile(calls.map(tookMs), 0.5) ?? Number.NaN;

export const shareOf = <Item>(all: readonly Item[], counts: (item: Item) => boolean): number =>
  all.filter(counts).length / all.length;

export const percent = (share: number): string => `${Math.round(100 * share)} %`;

/** The calls of the load that began in that time. */
export const callsBetween = (
  { operations }: History,
  from: Nanos,
  to = Number.POSITIVE_INFINITY,
): readonly Operation[] =>
  operations.filter(({ calledAt, phase }) => phase !== 'final' && calledAt >= from && calledAt < to);

/** The calls that began while the first fault stood, from `after` its beginning on. */
export function callsInFault(history: History, after: Nanos = 0): readonly Operation[] {
  const [fault] = history.faults;
  return fault === undefined ? [] : callsBetween(history, fault.from + after, fault.until);
}

/** That the reference keeps the promise of this checker, and serves, under the faults of its run. */
export const keptUnderFaults = (id: string, quote: string, checker: Checker): Claim => ({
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
