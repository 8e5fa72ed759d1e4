import { expect, test } from 'vitest';
import { amountsAround, durationsAround, sizesOf, windowsOf } from './boundaries.ts';

const settings = { leaseMs: 100, idleMs: 0, ttl: '2s', keepSeconds: 2, batch: 20, share: 0.5, mode: 'lru', isOn: true };

test('separates the durations of the settings from their sizes', () => {
  expect(windowsOf(settings)).toEqual([100e6, 2e9]);
  expect(sizesOf(settings)).toEqual([20]);
});

test('durations lie around each window that fits', () => {
  expect(durationsAround(settings, 300e6)).toEqual([
    [85e6, 99e6],
    [100e6, 100e6],
    [101e6, 120e6],
    [200e6, 300e6],
  ]);
});

test('amounts lie around each size that fits', () => {
  expect(amountsAround(settings, 60)).toEqual([19, 20, 21, 60]);
  expect(amountsAround(settings, 20)).toEqual([19, 20]);
});
