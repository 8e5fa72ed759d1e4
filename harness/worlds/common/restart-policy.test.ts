import { expect, test } from 'vitest';
import { createRestartPolicy } from './restart-policy.ts';

test('without a policy a container stays down', () => {
  expect(createRestartPolicy(undefined)(1, 0)).toBeUndefined();
});

test('the delay doubles up to a second, and is reset by a long run', () => {
  const next = createRestartPolicy({ on: 'exit' });
  expect([0, 0, 0, 0, 0, 0, 10_000].map((uptimeMs) => next(0, uptimeMs))).toEqual([
    100, 200, 400, 800, 1000, 1000, 100,
  ]);
});

test('`failure` ignores a clean exit and stops after its attempts', () => {
  const next = createRestartPolicy({ on: 'failure', maxAttempts: 2 });
  expect([0, 1, 137, 1].map((code) => next(code, 0))).toEqual([undefined, 100, 200, undefined]);
});
