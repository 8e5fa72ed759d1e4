/** Latencies and their percentiles. Checkers, reports and benchmarks all use this definition, so their figures agree. */

import type { Nanos, Operation } from '../model/types.ts';

/**
 * The nearest-rank percentile: the smallest value that at least `share` of the values do not exceed.
 *
 * @param values in any order
 * @param share from 0 to 1, such as 0.99 for p99
 * @returns undefined if there are no values
 */
export const percentile = (values: ArrayLike<number>, share: number): number | undefined =>
  percentileOfSorted(Float64Array.from(values).sort(), share);

/** {@link percentile} of values that are already in ascending order. */
export function percentileOfSorted(sorted: ArrayLike<number>, share: number): number | undefined {
  // The epsilon absorbs floating-point error: 100 * 0.07 is 7.000000000000001, whose rank is 7.
  const rank = Math.ceil(sorted.length * share - 1e-9);
  return sorted[Math.min(sorted.length, Math.max(1, rank)) - 1];
}

/** The latency that the caller saw. It includes any wait for a free client, which avoids coordinated omission. */
export const latencyOf = ({
  calledAt,
  dueAt = calledAt,
  returnedAt = calledAt,
}: Pick<Operation, 'calledAt' | 'dueAt' | 'returnedAt'>): Nanos => returnedAt - dueAt;
