/** The part of a fault matrix that the default run takes. It rotates with the base seed, so that repeated runs cover the rest. */
import type { FailurePattern } from '../flaws.ts';

/** Two of the default three seeds. */
const shareOfSeeds = 0.4;

/** The fault matrix with only one of its controls. */
export const sampleOf = ({ controls = [], ...matrix }: FailurePattern, baseSeed: number): FailurePattern => ({
  ...matrix,
  controls: controls.filter((_, index) => index === baseSeed % controls.length),
});

export const seedsOfSample = (seeds: number): number => Math.ceil(seeds * shareOfSeeds);

/**
 * Random faults sometimes leave too few successful operations for a verdict, and a sample of two seeds can consist of such runs.
 * It therefore takes up to this many more seeds, for as long as most of its runs are inconclusive.
 */
export const spareSeedsOfSample = 6;
