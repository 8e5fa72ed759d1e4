/** How the totals of a search grew with real time. A curve that has gone flat says that more time would add little. */

import type { GrowthSample } from './trials.ts';

const maxSamples = 48;

/** Appends a sample. Beyond the limit, the one between the closest neighbours is dropped, so the rest stay evenly spread. */
export function withSample(earlier: readonly GrowthSample[], sample: GrowthSample): GrowthSample[] {
  const samples = [...earlier, sample];
  if (samples.length <= maxSamples) return samples;
  const times = samples.map(({ milliseconds }) => milliseconds);
  const gaps = times.slice(2).map((time, position) => time - (times[position] ?? 0));
  return samples.toSpliced(1 + gaps.indexOf(Math.min(...gaps)), 1);
}
