/** Runs each flaw of the lock in containers. */

import { describe, expect, test } from 'vitest';
import { testOf } from '../../../harness/core/test/test.ts';
import { runOnce } from '../../../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../../../harness/run/run-config.ts';
import { workloads } from '../../../workloads/index.ts';
import { nemeses } from '../../catalogue.ts';
import { lock } from './patterns.ts';

const [pattern] = lock.patterns;

function run(flaw: (typeof pattern.flaws)[number], variant: 'flawed' | 'fixed') {
  const scenario = scenarioOf(flaw, 'docker');
  const settings = settingsOf(lock, testOf(flaw, variant), scenario);
  const registries = { workloads, nemeses };
  return runOnce({
    target: lock,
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

describe.each(pattern.flaws)('$name', (flaw) => {
  test('the buggy variant fails with the expected anomaly', async () => {
    const { valid, anomalies, doubts } = await run(flaw, 'flawed');
    expect({ valid, doubts }).toEqual({ valid: 'invalid', doubts: [] });
    expect(anomalies).toEqual(flaw.expect);
  });

  test('the fixed variant passes, and every fault is injected and healed', async () => {
    const { valid, anomalies, doubts, history } = await run(flaw, 'fixed');
    expect({ valid, anomalies, doubts }).toEqual({ valid: 'valid', anomalies: [], doubts: [] });
    expect(history.faults.length).toBeGreaterThan(1);
    const evidence = history.faults.flatMap(({ struck, healed }) => [...struck, ...healed]);
    expect(evidence.filter(({ took }) => !took)).toEqual([]);
  });
});
