import { expect, test } from 'vitest';
import { provePatterns } from '../testing/prove-patterns.ts';
import { accuracy } from './patterns/accuracy.ts';
import { sampling } from './patterns.ts';

provePatterns(sampling, [1, 2]);

test('a 1% sample of a million events is accurate to within 1%', () => {
  const { measured, holds } = accuracy.measure({}) ?? {};
  expect(holds).toBe(true);
  // The normal approximation gives 1.96² × 0.25 / 0.01² / 0.01 = 960,400 events.
  expect(measured).toMatch(/from (0\.9|1\.0) million events, and within 3(\.1)?% at 0\.1 million/);
});
