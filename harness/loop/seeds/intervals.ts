/** The seeds that are done, as intervals, because workers finish out of order. There are never more gaps than workers. */
import { assert } from '../../core/util/errors.ts';

/** Ascending, disjoint and half-open, and counted from the base seed. */
export type Intervals = readonly (readonly [from: number, to: number])[];

/** The number of seeds in the intervals. */
export const lengthOf = (intervals: Intervals): number => intervals.reduce((sum, [from, to]) => sum + to - from, 0);

/** Adds an interval, which must not overlap the others. */
export function withInterval(intervals: Intervals, added: readonly [from: number, to: number]): Intervals {
  const merged: [number, number][] = [];
  for (const [from, to] of [...intervals, added].toSorted((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    assert(last === undefined || last[1] <= from, 'no seed is counted twice');
    if (last?.[1] === from) last[1] = to;
    else merged.push([from, to]);
  }
  return merged;
}

/** The parts of `[begin, end)` that the intervals do not cover. */
export function gapsOf(intervals: Intervals, end: number, begin = 0): Intervals {
  const gaps: [number, number][] = [];
  let from = begin;
  for (const [start, stop] of intervals) {
    if (start > from) gaps.push([from, Math.min(start, end)]);
    from = stop;
  }
  if (from < end) gaps.push([from, end]);
  return gaps;
}
