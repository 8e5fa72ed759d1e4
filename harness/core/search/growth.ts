/** How the totals of a search grew with real time. A curve that has gone flat says that more time would add little. */

export interface GrowthSample {
  /** The real time since the search began. */
  readonly milliseconds: number;
  readonly trials: number;
  /** The distinct crash sites that were waited for. */
  readonly sites: number;
  /** The functions of the servers that were reached, with each instance of a generic one. Absent if they are not measured. */
  readonly functions?: number;
}

const maxSamples = 48;

/** Appends a sample. Beyond the limit, the one between the closest neighbours is dropped, so the rest stay evenly spread. */
export function withSample(earlier: readonly GrowthSample[], sample: GrowthSample): GrowthSample[] {
  const samples = [...earlier, sample];
  if (samples.length <= maxSamples) return samples;
  const times = samples.map(({ milliseconds }) => milliseconds);
  const gaps = times.slice(2).map((time, position) => time - (times[position] ?? 0));
  return samples.toSpliced(1 + gaps.indexOf(Math.min(...gaps)), 1);
}
