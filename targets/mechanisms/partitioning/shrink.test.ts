import { expect, test } from 'vitest';
import { shrink } from '#harness/loop/shrink/shrink';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import type { Flaw } from '../../catalogue/flaws.ts';
import { testOf } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { partitioning } from './patterns.ts';

test('shrinking terminates if the run fails at any length', async () => {
  const [, pattern] = partitioning.patterns;
  const flaw = pattern.flaws.find(({ name }) => name === 'one-place-each') as Flaw;
  const options = {
    ...runConfigOf({ target: partitioning, pattern, test: testOf(flaw, 'buggy') }, 'sim', {}),
    registries: { workloads, nemeses },
  };
  const { history } = await runOnce({ ...options, seed: 1 });
  const shrunk = await shrink({ ...options, history, anomaly: 'unbalanced', maxRuns: 200 });
  expect(shrunk?.finished).toBe(true);
  expect(shrunk?.seeded.script.operations).toEqual([]);
});
