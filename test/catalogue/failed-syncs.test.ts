/** A failed sync followed by power loss. Data from the failed sync is lost even if a later sync succeeds. */
import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../harness/core/model/target.ts';
import type { VariantSettings } from '../../harness/core/model/types.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { scenarioOf } from '../../harness/run/run-config.ts';
import { nemeses } from '../../nemeses/index.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import * as notebooks from '../../targets/catalogue/notebook.fixture.ts';
import { common } from '../../targets/mechanisms/consensus/patterns/scenario.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';
import { lock } from '../../targets/mechanisms/lock/patterns.ts';
import { workloads } from '../../workloads/index.ts';

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);
const often = [milliseconds(200), milliseconds(500)] as const;
const faultsOn = (target: string, share: number): readonly FaultRule[] => [
  { nemesis: 'disk-error', options: { target, share }, first: often, lasts: often, gap: often },
  { nemesis: 'power', options: { target }, first: seconds(1), lasts: milliseconds(200), gap: seconds(1) },
];

const run = (target: Target, variant: VariantSettings, scenario: Scenario, seed: number): Promise<FullRunResult> => {
  const registries = { workloads: { ...workloads, ...notebooks.workloads }, nemeses };
  return runOnce({ target, settings: variant, scenario, seed, world: 'sim', registries });
};

const keeper = { ...notebooks.scenario, faults: faultsOn('n1', 0.5) };
const verdicts = async (sync: VariantSettings[string]) =>
  Promise.all(seeds.map(async (seed) => (await run(notebooks.notebook, { sync }, keeper, seed)).valid));

test('a node that only retries the sync fails, and one that crashes and rewrites passes', async () => {
  expect((await verdicts('retried')).filter((valid) => valid === 'invalid').length).toBeGreaterThan(6);
  expect(await verdicts(true)).toEqual(seeds.map(() => 'valid'));
});

const [flaw] = lock.patterns[0].flaws;
const registers = { ...common, workload: 'register', duration: seconds(4), faults: faultsOn('all', 0.02) };

test.each([
  ['consensus', consensus, registers],
  ['lock', lock, { ...scenarioOf(flaw, 'sim'), faults: faultsOn('all', 0.1) }],
] as const)('the reference of %s keeps what it acknowledged', async (_, target, scenario) => {
  let died = 0;
  for (const seed of seeds) {
    const { valid, doubts, history } = await run(target, target.reference, scenario, seed);
    expect([valid, doubts], `seed ${seed}`).toEqual(['valid', []]);
    died += history.events.filter(({ kind, name }) => kind === 'crashed' && name?.includes('EIO')).length;
  }
  expect(died).toBeGreaterThan(seeds.length);
});
