/** A search that saw a failure never passes, whatever the other trials and shards saw. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { exitCodeOfSuite } from '../../controller/results/outcome.ts';
import { mergeShards } from '../../controller/suite/merge.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { sampled, sampleOf } from '../testing/sample.ts';
import { cluster, type Flaw, hook, idOn, killOfAll, roundOf, searching, storeWith, suiteOf } from './store.fixture.ts';

const seedsPerShard = 2;
const forEver = 1e9;

const plants = {
  crash: fc.record({
    node: fc.constantFrom('n1', 'n2', 'n3'),
    on: fc.constantFrom('restart', 'request'),
    // The first request belongs to the start, in which a crash may be a wrong config.
    afterMs: fc.integer({ min: 200, max: 400 }),
    does: fc.constantFrom('panics', 'aborts', 'segfaults', 'fails an assertion'),
  }),
  hang: fc.record({
    on: fc.constant('restart'),
    does: fc.constantFrom('never listens', 'goes down'),
    ms: fc.constant(forEver),
  }),
  outage: fc.record({
    on: fc.constant('restart'),
    does: fc.constant('goes down'),
    ms: fc.integer({ min: 4000, max: 9000 }),
  }),
  loss: fc.constant({ on: 'restart', does: 'loses all' }),
} satisfies Record<string, fc.Arbitrary<Flaw>>;

const setups = fc.record({
  hooks: fc.subarray([['leave', 'join'], ['transfer'], ['compact']]),
  restart: fc.constantFrom(undefined, { on: 'exit' }, { on: 'failure' }, { on: 'failure', maxAttempts: 1 }),
  shards: fc.integer({ min: 2, max: 3 }),
  trial: fc.nat(),
});
type Setup = typeof setups extends fc.Arbitrary<infer Value> ? Value : never;

function serviceOf({ hooks, restart }: Setup, flaws: Flaw[]): Target {
  const changes = {
    ...cluster,
    ...(hooks.length > 0 && { hooks: Object.fromEntries(hooks.flat().map((name) => [name, hook(name)])) }),
    // Each key gets few operations, so that later writes do not cover up all that was lost.
    scenario: { recoverWithin: '2s', rate: 30, workloadOptions: { operationsPerKey: 3 } },
  };
  return storeWith(flaws, changes, restart && { restart });
}

const hooksAndLoad = roundOf(
  [300, 'any', { do: 'change-members' }],
  [50, 'any', { do: 'hook', name: 'transfer' }],
  [50, 'any', { do: 'hook', name: 'compact' }],
);

/** Passes each shard's result through its file, as `pitchpole merge` gets it. */
async function searchOf(service: Target, of: number): Promise<SuiteResult> {
  const shards: SuiteResult[] = [];
  for (let index = 1; index <= of; index++) {
    const options = { ...searching(hooksAndLoad, killOfAll), seeds: seedsPerShard, shard: { index, of } };
    const { store, result } = suiteOf(service, 'generated', options);
    store.saveResult(await result);
    shards.push(readSuite(store.folder));
  }
  return mergeShards(shards, { id: 'merged' });
}

it.each(sampleOf(Object.keys(plants) as (keyof typeof plants)[], 3))(
  'one trial with a planted %s fails the merged search',
  async (kind) => {
    await fc.assert(
      fc.property(setups, plants[kind] as fc.Arbitrary<Flaw>, async (setup, flaw) => {
        const trials = setup.shards * seedsPerShard;
        const only = await idOn(serviceOf(setup, []), flaw.node ?? 'n1', 1 + (setup.trial % trials));
        const merged = await searchOf(serviceOf(setup, [{ ...flaw, only }]), setup.shards);
        expect(merged.findings[0]?.tests[0]?.search).toMatchObject({ trials, failed: 1, inconclusive: 0 });
        expect(exitCodeOfSuite(merged, { failOn: undefined })).toBe(1);
      }),
      { numRuns: sampled(4, 1), endOnFailure: true },
    );
  },
);

it('the same search passes without a flaw', async () => {
  const setup = { hooks: [['leave', 'join', 'transfer', 'compact']], restart: { on: 'exit' }, shards: 2, trial: 0 };
  expect(exitCodeOfSuite(await searchOf(serviceOf(setup as Setup, []), 2), { failOn: undefined })).toBe(0);
});
