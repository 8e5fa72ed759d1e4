/**
 * Splittable seeded randomness. Each component draws from its own labeled stream, so an extra draw in the network does not
 * change what a nemesis draws. The generator is pure-rand's xoroshiro128+.
 */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';

/** A stream of random values that is determined by the run's seed. Use it instead of `Math.random`. */
export interface Random {
  /** An integer from `min` to `max`, inclusive. */
  int(min: number, max: number): number;
  /** A number in [0, 1). */
  unit(): number;
  /** True with the given probability. */
  chance(probability: number): boolean;
  /** Exponentially distributed with the given mean, like the gaps between Poisson arrivals. */
  exponential(mean: number): number;
  /** A random item of a non-empty list. */
  pick<T>(items: readonly T[]): T;
  /** A shuffled copy. */
  shuffle<T>(items: readonly T[]): T[];
  /** An independent stream. The same label gives the same stream, regardless of earlier draws. */
  split(label: string): Random;
}

/** Formats a seed in hexadecimal, as `--seed` accepts it. */
export const seedText = (seed: number): string => `0x${(seed >>> 0).toString(16).padStart(8, '0')}`;

/** @param seed any integer. Only its low 32 bits are used. */
export const createRandom = (seed: number): Random => createStream(seed, undefined);

/**
 * Like `createRandom`, until `fork` reseeds this stream and all streams split from it with a salt. That lets one run continue
 * in many different ways from the same moment.
 */
export function createForkingRandom(seed: number): { readonly random: Random; fork(salt: number): void } {
  const forks: Forks = [];
  return {
    random: createStream(seed, forks),
    fork(salt) {
      for (const reseed of forks) reseed(salt);
    },
  };
}

/** One reseeding function per stream. */
type Forks = ((salt: number) => void)[];

function createStream(seed: number, forks: Forks | undefined): Random {
  let base = seed | 0;
  let generator = xoroshiro128plus(mix(base));
  forks?.push((salt) => {
    base = hashLabel(seed | 0, `fork:${salt}`);
    generator = xoroshiro128plus(mix(base));
  });
  const int = (min: number, max: number): number => uniformInt(generator, min, max);
  // 32 bits are enough for probabilities and delays, and one draw is twice as fast as the 53-bit distribution's two.
  const unit = (): number => (generator.next() >>> 0) / 0x1_0000_0000;
  return {
    int,
    unit,
    chance: (probability) => unit() < probability,
    exponential: (mean) => -Math.log(1 - unit()) * mean,
    pick: <T>(items: readonly T[]): T => {
      if (items.length === 0) throw new Error('pick from an empty list');
      return items[int(0, items.length - 1)] as T;
    },
    shuffle: <T>(items: readonly T[]): T[] => {
      const copy = [...items];
      for (let i = copy.length - 1; i > 0; i--) {
        const j = int(0, i);
        const held = copy[i] as T;
        copy[i] = copy[j] as T;
        copy[j] = held;
      }
      return copy;
    },
    split: (label) => createStream(hashLabel(base, label), forks),
  };
}

/** FNV-1a over the label, starting from the seed, so that a stream depends only on these two. */
export function hashLabel(seed: number, label: string): number {
  let hash = mix(seed ^ 0x811c9dc5);
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
  return mix(hash);
}

/** The finalizer of MurmurHash3: neighbouring seeds must give unrelated streams. */
function mix(value: number): number {
  let h = value | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) | 0;
}
