import { expect, test } from 'vitest';
import { namesOf } from '#harness/run/registry';
import type { FailurePattern, Flaw } from '../flaws.ts';
import { notebook, patterns } from '../notebook.fixture.ts';
import type { RunResult } from '../results.ts';
import type { CatalogueResult, CatalogueTask } from '../tasks.ts';
import { testOf } from '../tests.ts';
import { sharingRuns } from './shared-runs.ts';

const pattern = patterns[0] as FailurePattern;
const first = pattern.flaws?.[0] as Flaw;
const other: Flaw = { ...first, name: 'other' };
const shorter: Flaw = {
  ...first,
  name: 'shorter',
  scenario: { ...first.scenario, duration: first.scenario.duration / 2 },
};

const signal = { at: 1, because: 'it fired' };
const runOf = (seed: number, fires: boolean): RunResult => ({
  seed,
  variant: {},
  valid: 'valid',
  verdicts: [],
  anomalies: [],
  operations: 10,
  faults: 1,
  doubts: [],
  milliseconds: 1,
  ...(fires ? { signal } : {}),
});

const flaws = [first, other, shorter].map((flaw) => ({ target: notebook, pattern, test: testOf(flaw) }));

/** Records which seeds were run for which flaw. The other flaw's signal fires on every seed. */
function sharing() {
  const ran: string[] = [];
  async function run(task: CatalogueTask): Promise<CatalogueResult> {
    if (task.kind !== 'batch') throw new Error('unexpected task');
    const seeds = task.runs.map(({ seed }) => seed);
    ran.push(`${task.test} ${seeds.join(' ')}`);
    await Promise.resolve();
    const alike = task.alike?.map(() => seeds.map((seed) => ({ run: runOf(seed, true) })));
    return { kind: 'batch', runs: seeds.map((seed) => runOf(seed, false)), ...(alike && { alike }) };
  }
  const shared = sharingRuns({ width: 2, run }, flaws, {});
  const play = (flaw: Flaw, seeds: readonly number[]) =>
    shared({
      kind: 'batch',
      ...namesOf({ target: notebook, pattern, test: testOf(flaw) }),
      overrides: {},
      runs: seeds.map((seed) => ({ seed })),
    });
  return { play, ran };
}

test('flaws of the same scenario share their runs, each with its own signal, even if they ask concurrently', async () => {
  const { play, ran } = sharing();
  const results = await Promise.all([play(first, [1, 2]), play(first, [3, 4]), play(other, [1, 2, 3])]);
  expect(ran).toEqual([`${first.name} 1 2`, `${first.name} 3 4`]);
  expect(results[0]).toHaveProperty('runs', [runOf(1, false), runOf(2, false)]);
  expect(results[2]).toHaveProperty('runs', [runOf(1, true), runOf(2, true), runOf(3, true)]);
});

test('new seeds and different scenarios are run', async () => {
  const { play, ran } = sharing();
  await play(first, [1, 2]);
  await play(other, [2, 3]);
  await play(shorter, [1, 2]);
  expect(ran).toEqual([`${first.name} 1 2`, 'other 2 3', 'shorter 1 2']);
});
