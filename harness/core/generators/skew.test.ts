import { describe, expect, it } from 'vitest';
import { createRandom } from '../util/random.ts';
import { drawRank, hottestShare, type Skew } from './skew.ts';

function ranks(skew: Skew | undefined, count: number, draws = 20_000): number[] {
  const random = createRandom(9);
  const counts = new Array<number>(count).fill(0);
  for (let draw = 0; draw < draws; draw++) {
    const rank = drawRank(skew, count, random);
    counts[rank] = (counts[rank] as number) + 1;
  }
  return counts.map((hits) => hits / draws);
}

describe('skewed draws', () => {
  it('equal random.int without skew, so that seeds keep their histories', () => {
    const [one, other] = [createRandom(4), createRandom(4)];
    for (let draw = 0; draw < 100; draw++) {
      expect(drawRank(draw % 2 === 0 ? undefined : { kind: 'uniform' }, 7, one)).toBe(other.int(0, 6));
    }
  });

  it.each([0, 0.5, 1, 1.5, 3])('follow Zipf’s law with exponent %d', (exponent) => {
    const skew: Skew = { kind: 'zipf', exponent };
    const weights = Array.from({ length: 20 }, (_, rank) => (rank + 1) ** -exponent);
    const sum = weights.reduce((total, weight) => total + weight, 0);
    ranks(skew, 20).forEach((share, rank) => {
      expect(Math.abs(share - (weights[rank] as number) / sum)).toBeLessThan(0.015);
    });
    expect(hottestShare(skew, 20)).toBeCloseTo(1 / sum, 10);
  });

  it('give one hot key its share and the others the rest evenly', () => {
    const shares = ranks({ kind: 'hot', share: 0.8 }, 5);
    expect(Math.abs((shares[0] as number) - 0.8)).toBeLessThan(0.015);
    for (const share of shares.slice(1)) expect(Math.abs(share - 0.05)).toBeLessThan(0.01);
  });

  it('always return 0 for a single key', () => {
    for (const skew of [undefined, { kind: 'hot', share: 0.5 }, { kind: 'zipf', exponent: 1 }] as const) {
      expect(drawRank(skew, 1, createRandom(1))).toBe(0);
    }
  });
});
