/** Says in which intervals of a run no request succeeded. */

import { type Bin, type Outcome, wholeBins } from '../../harness/core/measure/series.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { durationText } from '../text.ts';

const maxIntervals = 60;

/** Counts the intervals without a success. One in which no request was open is no outage, and is counted apart. */
export function describeIntervals(outcomes: readonly Outcome[], loadEnd: Nanos): string {
  const ended = outcomes.filter(({ returnedAt = Number.POSITIVE_INFINITY }) => returnedAt <= loadEnd);
  const bins = wholeBins(ended, loadEnd, maxIntervals);
  const [first] = bins;
  if (first === undefined) return '';
  const hasRequest = ({ from, to }: Bin): boolean =>
    outcomes.some(({ calledAt, returnedAt = Number.POSITIVE_INFINITY }) => calledAt < to && returnedAt >= from);
  const silent = bins.filter(({ ok }) => ok === 0);
  if (silent.length === 0) return 'Every interval had a success.';
  const unserved = silent.filter(hasRequest).length;
  const idle = silent.length - unserved;
  const clauses = [
    ...(unserved > 0 ? [`${unserved} had requests but no success`] : []),
    ...(idle > 0 ? [`${idle} had no request`] : []),
  ];
  return `Of ${bins.length} intervals of ${durationText(first.to - first.from)}, ${clauses.join(', and ')}.`;
}
