/** Runs the `redis` target end to end in containers, through a power failure. */

import { expect, test } from 'vitest';
import { testOf } from '../../../harness/core/test/test.ts';
import { runOnce } from '../../../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../../../harness/run/run-config.ts';
import { workloads } from '../../../workloads/index.ts';
import { nemeses } from '../../catalogue.ts';
import { redis } from './patterns.ts';

const [pattern] = redis.patterns;
const [flaw] = pattern.flaws;

function run(variant: 'flawed' | 'fixed') {
  const scenario = scenarioOf(flaw, 'docker');
  const settings = settingsOf(redis, testOf(flaw, variant), scenario);
  const registries = { workloads, nemeses };
  return runOnce({
    target: redis,
    pattern,
    test: testOf(flaw, variant),
    variant,
    scenario,
    settings,
    seed: 1,
    world: 'docker',
    registries,
  });
}

test('a power failure loses acknowledged writes with `appendfsync no`', async () => {
  const { valid, anomalies, doubts, verdicts } = await run('flawed');
  expect({ valid, doubts }).toEqual({ valid: 'invalid', doubts: [] });
  expect(anomalies).toContain('lost-write');
  const lost = verdicts.find(({ checker }) => checker === 'data-loss')?.details as { readonly lost: number };
  expect(lost.lost).toBeGreaterThan(100);
});

test('a power failure loses no writes with `appendfsync always`', async () => {
  const { valid, anomalies, doubts, history, verdicts } = await run('fixed');
  expect({ valid, anomalies, doubts }).toEqual({ valid: 'valid', anomalies: [], doubts: [] });
  expect(verdicts.find(({ checker }) => checker === 'data-loss')?.summary).toMatch(/^\d+ acknowledged, 0 lost/);
  const [fault] = history.faults;
  const before = history.operations.filter(
    ({ action, completion, returnedAt = Number.POSITIVE_INFINITY }) =>
      action === 'append' && completion.type === 'ok' && returnedAt < (fault?.from ?? 0),
  );
  expect(before.length).toBeGreaterThan(100);
});
