import { expect, test } from 'vitest';
import { withSample } from './growth.ts';
import type { GrowthSample } from './trials.ts';

test('a long search keeps a few samples, which are spread over all of its time', () => {
  let samples: GrowthSample[] = [];
  for (let trials = 1; trials <= 10_000; trials++)
    samples = withSample(samples, { milliseconds: trials, trials, sites: 0 });
  const times = samples.map(({ milliseconds }) => milliseconds);
  expect([times.length, times[0], times.at(-1)]).toEqual([48, 1, 10_000]);
  expect(Math.max(...times.slice(1).map((time, position) => time - (times[position] ?? 0)))).toBeLessThan(500);
});
