import { expect, test } from 'vitest';
import { batcher, proposalsFor, retrier } from './proposals.fixture.ts';
import { problemsIn } from './simulated.ts';

test('a retry that swallows its failures would fail with a usual promise', async () => {
  expect(await proposalsFor(retrier({}, 'swallows-failure'), 'each-failure')).toContainEqual(
    expect.objectContaining({ promise: 'reportsFailures', isKept: false, isUsual: true, anomaly: 'false-success' }),
  );
});

test('a batcher whose timer is far too long fails, and its config is not blamed', async () => {
  expect(await problemsIn(batcher({}, 'late-timer'), 'trickle-and-burst')).toContain('trickle-and-burst: late-flush');
});
