import { expect, test } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { lock } from '../../targets/mechanisms/lock/patterns.ts';

test.each([
  ['wall-clock-leases', 'clock-jump'],
  ['latest-first', 'queue'],
  ['no-detection', 'opposite-order'],
])('finds %s with %s, and passes its fix', async (name, scenario) => {
  const attempt = { ...flawsOf(lock).find(({ flaw }) => flaw.name === name), scenario, seed: 1 };
  expect(await detect(lock, { ...attempt, isBuggy: true })).toMatchObject([{ outcome: 'failed', namesPattern: true }]);
  expect(await detect(lock, attempt)).toMatchObject([{ outcome: 'passed' }]);
});
