import { expect, test } from 'vitest';
import { named } from '../../controller/suite/suite.fixture.ts';
import type { Flaw } from '../../targets/catalogue/flaws.ts';
import * as notebooks from '../../targets/catalogue/notebook.fixture.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import { fault, swarm } from '../core/faults/fault-plan.ts';
import { seconds } from '../core/model/define.ts';
import { replay } from './replay.ts';
import { runConfigOf, scenarioOf, seedOf, settingsOf } from './run-config.ts';

const { notebook } = notebooks;

test('settings combine the reference, the scenario and, in the buggy variant, the switches', () => {
  const flaw: Flaw = {
    ...(named('reproduced').flaws?.[0] as Flaw),
    inDocker: { rate: 9 },
    switches: { a: 2 },
  };
  const target = { ...notebook, reference: { a: 0, b: 0 } };
  const scenario = { ...scenarioOf(flaw, 'docker', { concurrency: 3 }), settings: { b: 1 } };
  expect(scenario).toMatchObject({ rate: 9, concurrency: 3, workload: 'adds' });
  expect(scenarioOf(flaw, 'sim').rate).toBe(200);
  expect(scenarioOf(flaw, 'sim', { nemesis: 'pause' }).faults).toMatchObject([{ nemesis: 'pause' }]);
  const keyed = { ...flaw, scenario: { ...flaw.scenario, workloadOptions: { keys: 1 } } };
  expect(scenarioOf(keyed, 'sim', { rate: 1 }).workloadOptions).toEqual({ keys: 1 });
  expect(scenarioOf(keyed, 'sim', { workload: 'idle' }).workloadOptions).toEqual({});
  expect(settingsOf(target, testOf(flaw, 'fixed'), scenario)).toEqual({ a: 0, b: 1 });
  expect(settingsOf(target, testOf(flaw, 'buggy'), scenario)).toEqual({ a: 2, b: 1 });
  expect(seedOf(0xffffffff, 2)).toBe(1);
});

test('a swarm of faults extends the run, and the header records it', () => {
  const pattern = named('reproduced');
  const of = (world: 'sim' | 'docker', duration?: number) => {
    const plan = [swarm(fault('kill', seconds(1)))];
    const overrides = duration === undefined ? { faultPlan: plan } : { faultPlan: plan, duration };
    const found = { target: notebook, pattern, test: testOf(pattern.flaws?.[0] as Flaw) };
    const { scenario, changed } = runConfigOf(found, world, overrides);
    return [scenario.duration, changed?.duration];
  };
  expect(of('docker')).toEqual([seconds(20), seconds(20)]);
  expect(of('docker', seconds(3))).toEqual([seconds(3), seconds(3)]);
  expect(of('sim')).toEqual([seconds(10), seconds(10)]);
});

test('a replay by seed extends the run in the same way', async () => {
  const pattern = named('reproduced');
  const { run } = await replay({
    target: notebook,
    pattern,
    test: testOf(pattern.flaws?.[0] as Flaw),
    seed: 1,
    world: 'sim',
    registries: notebooks,
    overrides: { faultPlan: [swarm(fault('dark', seconds(1)))] },
  });
  expect(run.history.header.load?.duration).toBe(seconds(10));
});
