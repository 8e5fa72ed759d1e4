import { expect, test } from 'vitest';
import type { Verified } from '../../core/model/finding.ts';
import type { FailurePattern, Flaw } from '../../core/model/target.ts';
import { testOf } from '../../core/test/test.ts';
import { notebook, patterns } from '../../run/notebook.fixture.ts';
import { sumVerified, verifiedOf } from '../results/runs.ts';
import type { Pool } from '../workers/pool.ts';
import type { Task, TaskResult } from '../workers/task.ts';
import { sharingRuns } from './shared-runs.ts';

const pattern = patterns[0] as FailurePattern;
const first = pattern.flaws[0] as Flaw;
const other: Flaw = { ...first, name: 'other' };
const shorter: Flaw = {
  ...first,
  name: 'shorter',
  scenario: { ...first.scenario, duration: first.scenario.duration / 2 },
};

const signal = { at: 1, because: 'it fired' };
const runOf = (seed: number, fires: boolean): Verified =>
  verifiedOf({
    seed,
    variant: {},
    valid: 'valid',
    verdicts: [],
    anomalies: [],
    operations: 10,
    faults: 1,
    doubts: [],
    milliseconds: 1,
    marks: ['seen'],
    ...(fires ? { signal } : {}),
  });

/** A pool that records which seeds it ran for which flaw. The other flaw's signal fires on every seed. */
function counting(): { pool: Pool; ran: string[] } {
  const ran: string[] = [];
  const pool: Pool = {
    width: 2,
    async run(task: Task): Promise<TaskResult> {
      if (task.kind !== 'verify') throw new Error('unexpected task');
      ran.push(`${task.test} ${task.seeds.join(' ')}`);
      await Promise.resolve();
      const alike = task.alike?.map(() => task.seeds.map((seed) => ({ seed, runs: runOf(seed, true) })));
      return {
        kind: 'verify',
        ...sumVerified(task.seeds.map((seed) => runOf(seed, false))),
        ...(alike === undefined ? {} : { alike }),
      };
    },
    close: () => Promise.resolve(),
  };
  return { pool, ran };
}

const taskOf = (flaw: Flaw, seeds: readonly number[]): Task => ({
  kind: 'verify',
  target: notebook.name,
  pattern: pattern.id,
  test: flaw.name,
  variant: 'fixed',
  overrides: {},
  seeds,
});

const flaws = [first, other, shorter].map((flaw) => ({ target: notebook, pattern, test: testOf(flaw) }));

test('flaws of the same scenario share their runs, each with its own signal, even if they ask concurrently', async () => {
  const { pool, ran } = counting();
  const shared = sharingRuns(pool, flaws, {});
  const results = await Promise.all([
    shared.run(taskOf(first, [1, 2])),
    shared.run(taskOf(first, [3, 4])),
    shared.run(taskOf(other, [1, 2, 3])),
  ]);
  expect(ran).toEqual([`${first.name} 1 2`, `${first.name} 3 4`]);
  expect(results[0]).toMatchObject({ tried: 2, alarmed: [] });
  expect(results[2]).toMatchObject({ tried: 3, operations: 30, faults: 3, marks: { seen: 3 } });
  expect((results[2] as Verified).alarmed.map(({ seed }) => seed)).toEqual([1, 2, 3]);
});

test('new seeds and different scenarios are run', async () => {
  const { pool, ran } = counting();
  const shared = sharingRuns(pool, flaws, {});
  await shared.run(taskOf(first, [1, 2]));
  await shared.run(taskOf(other, [2, 3]));
  await shared.run(taskOf(shorter, [1, 2]));
  expect(ran).toEqual([`${first.name} 1 2`, 'other 2 3', 'shorter 1 2']);
});
