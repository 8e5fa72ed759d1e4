/** Bit flips in stored data: the reference log detects each one, and the variant without checksums fails. */

import { expect, test } from 'vitest';
import { seconds } from '../../harness/core/model/define.ts';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../../harness/run/run-config.ts';
import { flipPointsOf } from '../../targets/catalogue/disk-points/flip-points.ts';
import type { Flaw, Target } from '../../targets/catalogue/flaws.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import { nemeses, targets, workloads } from '../../targets/catalogue.ts';

const target: Target = targets.log;
const flaw = target.patterns.flatMap(({ flaws = [] }) => flaws).find(({ name }) => name === 'no-checksum') as Flaw;
const duration = seconds(1.5);

function run(variantName: 'buggy' | 'fixed', faults: readonly FaultPlan[], createWorld?: WorldFactory) {
  const scenario = { ...scenarioOf(flaw, 'sim'), duration, faults };
  return runOnce({
    target,
    test: testOf(flaw, variantName),
    scenario,
    seed: 1,
    world: 'sim',
    registries: { workloads, nemeses },
    settings: settingsOf(target, testOf(flaw, variantName), scenario),
    ...(createWorld === undefined ? {} : { createWorld }),
  });
}

test('flips the first bytes of a record one at a time, each at the planned offset', async () => {
  const { bytes, chosen } = await flipPointsOf((createWorld) => run('fixed', [], createWorld), { duration, most: 200 });
  expect(bytes).toBeGreaterThan(1000);
  expect(chosen.length).toBeGreaterThan(100);
  expect(new Set(chosen.map(({ moment }) => moment))).toEqual(new Set(['just written', 'written long before']));

  const records = chosen.filter(({ operation, moment }) => operation === 'append' && moment === 'written long before');
  const detected: boolean[] = [];
  for (const { fault } of records.slice(0, 16)) {
    const { valid, history } = await run('fixed', [fault]);
    expect(valid).toBe('valid');
    expect(JSON.stringify(history.faults)).toContain(`byte ${fault.of.options?.byte} of`);
    detected.push((await run('buggy', [fault])).valid === 'invalid');
  }
  expect(detected).toContain(true);
});
