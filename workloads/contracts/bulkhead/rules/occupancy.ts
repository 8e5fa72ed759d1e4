/** Counts how many calls or requests were open at each moment. */
import type { Interval } from '#harness/core/measure/phases';
import type { Nanos } from '#harness/core/model/types';
import { countWhile } from '#harness/core/util/sorted';
import { type GuardedCall, mostCited, positionAt } from '../../parts/guarded/calls.ts';
import { indicesOf } from '../../parts/history.ts';

/** From this time on, this many are open. */
export interface Level {
  readonly at: Nanos;
  readonly count: number;
}

/** In order of time. An interval that ends leaves before one that starts at the same time. */
export function levelsOf(intervals: readonly Interval[]): Level[] {
  const changes = intervals
    .filter(({ from, to }) => from < to)
    .flatMap(({ from, to }) => [
      { at: from, by: 1 },
      { at: to, by: -1 },
    ])
    .sort((a, b) => a.at - b.at || a.by - b.by);
  let count = 0;
  return changes.map(({ at, by }) => {
    count += by;
    return { at, count };
  });
}

export const peakOf = (levels: readonly Level[]): Level =>
  levels.reduce((peak, level) => (level.count > peak.count ? level : peak), { at: 0, count: 0 });

export function mostDuring(levels: readonly Level[], { from, to }: Interval): number {
  const first = Math.max(0, countWhile(levels, ({ at }) => at <= from) - 1);
  return peakOf(
    levels.slice(
      first,
      countWhile(levels, ({ at }) => at <= to),
    ),
  ).count;
}

/** The last calls that were sent until that time. */
export function citedAt(calls: readonly GuardedCall[], at: Nanos): number[] {
  const end = positionAt(calls, at + 1);
  return indicesOf(calls.slice(Math.max(0, end - mostCited), end));
}
