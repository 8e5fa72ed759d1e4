/** Keeps the distribution of many times in a few counts, which add up across trials and shards. */

import { sum } from 'es-toolkit';
import type { Nanos } from '../model/types.ts';

/** The number of times in each bucket. */
export type Histogram = Readonly<Record<string, number>>;

/** A time is then rounded by at most 4.4%. */
const bucketsPerDoubling = 8;

export function histogramOf(times: readonly Nanos[]): Histogram {
  const counts: Record<number, number> = {};
  for (const time of times) {
    const bucket = time < 1 ? 0 : Math.round(bucketsPerDoubling * Math.log2(time));
    counts[bucket] = (counts[bucket] ?? 0) + 1;
  }
  return counts;
}

const sizeOf = (histogram: Histogram): number => sum(Object.values(histogram));

/** The nearest-rank percentile, as `percentile` defines it. Undefined if the histogram is empty. */
export function percentileIn(histogram: Histogram, share: number): Nanos | undefined {
  let left = share * sizeOf(histogram) - 1e-9;
  // The keys are whole numbers, so they come in ascending order.
  for (const [bucket, count] of Object.entries(histogram)) {
    left -= count;
    if (left <= 0) return bucket === '0' ? 0 : 2 ** (Number(bucket) / bucketsPerDoubling);
  }
  return undefined;
}
