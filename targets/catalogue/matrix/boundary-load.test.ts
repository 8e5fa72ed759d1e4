import { expect, test } from 'vitest';
import { rulesOf } from '#harness/core/faults/fault-plan';
import { boundaryLoad } from './boundary-load.ts';

const lullsOf = (settings: Readonly<Record<string, number>>) =>
  rulesOf(boundaryLoad(settings, { duration: 10e9, rate: 100, concurrency: 30 }));

test('pauses lie around each timeout that fits the run, and bursts around each size', () => {
  const lulls = lullsOf({ serviceMs: 1, ttlMs: 500, keepMs: 60_000, batch: 20, capacity: 10_000 });
  expect(lulls.map(({ options }) => options?.burst)).toEqual([undefined, 19, 20, 21, 60]);
  expect(new Set(lulls.map(({ lasts }) => String(lasts)))).toEqual(
    new Set(
      [
        [425e6, 495e6],
        [500e6, 500e6],
        [505e6, 600e6],
        [1e9, 2.5e9],
      ].map(String),
    ),
  );
});

test('settings without durations or sizes give brief pauses', () => {
  expect(lullsOf({})).toEqual([{ nemesis: 'lull', options: {}, lasts: [10e6, 100e6] }]);
});
