import { expect, test } from 'vitest';
import type { Flaw } from '../../../harness/core/model/target.ts';
import { testOf } from '../../../harness/core/test/test.ts';
import { runOnce } from '../../../harness/run/run.ts';
import { runConfigOf } from '../../../harness/run/run-config.ts';
import { shrink } from '../../../harness/suite/shrink/shrink.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { partitioning } from './patterns.ts';

test('shrinking terminates if the run fails at any length', async () => {
  const [, pattern] = partitioning.patterns;
  const flaw = pattern.flaws.find(({ name }) => name === 'one-place-each') as Flaw;
  const options = {
    ...runConfigOf({ target: partitioning, pattern, test: testOf(flaw, 'flawed') }, 'sim', {}),
    registries: { workloads, nemeses },
  };
  const { history } = await runOnce({ ...options, seed: 1 });
  const shrunk = await shrink({ ...options, history, anomaly: 'unbalanced', maxRuns: 200 });
  expect(shrunk?.finished).toBe(true);
  expect(shrunk?.seeded.script.operations).toEqual([]);
});
