/** The part of a fault matrix that the default run takes. It rotates with the base seed, so that repeated runs cover the rest. */
import type { FailurePattern } from '../../core/model/target.ts';

/** Three of the default five seeds. With fewer, one run in which too little succeeds could make the result inconclusive. */
const shareOfSeeds = 0.6;

/** The fault matrix with only one of its controls. */
export const sampleOf = ({ controls = [], ...matrix }: FailurePattern, baseSeed: number): FailurePattern => ({
  ...matrix,
  controls: controls.filter((_, index) => index === baseSeed % controls.length),
});

export const seedsOfSample = (seeds: number): number => Math.ceil(seeds * shareOfSeeds);
