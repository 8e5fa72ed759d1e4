import { expect, test } from 'vitest';
import type { FailurePattern, Flaw } from '../core/model/target.ts';
import { notebook, patterns } from '../run/notebook.fixture.ts';
import { sharingRuns } from './shared-runs.ts';
import type { Pool } from './workers/pool.ts';
import { type AcquitResult, acquittalOf, joined, type Task, type TaskResult } from './workers/task.ts';

const pattern = patterns[0] as FailurePattern;
const one = pattern.flaws[0] as Flaw;
const other: Flaw = { ...one, name: 'other' };
const shorter: Flaw = { ...one, name: 'shorter', scenario: { ...one.scenario, duration: one.scenario.duration / 2 } };

const signal = { at: 1, because: 'it rang' };
const runOf = (seed: number, rings: boolean): AcquitResult =>
  acquittalOf({
    ...{ seed, variant: {}, valid: 'valid', verdicts: [], anomalies: [], operations: 10, faults: 1 },
    ...{ doubts: [], milliseconds: 1, marks: ['seen'], ...(rings ? { signal } : {}) },
  });

/** Says which seeds it ran, and for whom. In every one of them the other flaw's signal rings. */
function counting(): { pool: Pool; ran: string[] } {
  const ran: string[] = [];
  const pool: Pool = {
    width: 2,
    async run(task: Task): Promise<TaskResult> {
      if (task.kind !== 'acquit') throw new Error('only acquittals are asked for');
      ran.push(`${task.flaw} ${task.seeds.join(' ')}`);
      await Promise.resolve();
      const alike = task.alike?.map(() => task.seeds.map((seed) => [seed, runOf(seed, true)] as const));
      return { ...joined(task.seeds.map((seed) => runOf(seed, false))), ...(alike === undefined ? {} : { alike }) };
    },
    close: () => Promise.resolve(),
  };
  return { pool, ran };
}

const asked = (flaw: Flaw, seeds: readonly number[]): Task => ({
  ...{ kind: 'acquit', target: notebook.name, pattern: pattern.id, flaw: flaw.name, overrides: {}, seeds },
});

const flaws = [one, other, shorter].map((flaw) => ({ target: notebook, pattern, flaw }));

test('flaws of the same scenario share their runs, each with its own signal, also when they ask together', async () => {
  const { pool, ran } = counting();
  const shared = sharingRuns(pool, flaws, {});
  const results = await Promise.all([
    shared.run(asked(one, [1, 2])),
    shared.run(asked(one, [3, 4])),
    shared.run(asked(other, [1, 2, 3])),
  ]);
  expect(ran).toEqual([`${one.name} 1 2`, `${one.name} 3 4`]);
  expect(results[0]).toMatchObject({ tried: 2, alarmed: [] });
  expect(results[2]).toMatchObject({ tried: 3, operations: 30, faults: 3, marks: { seen: 3 } });
  expect((results[2] as AcquitResult).alarmed.map(({ seed }) => seed)).toEqual([1, 2, 3]);
});

test('what nobody has run is run, and so is what another scenario would do', async () => {
  const { pool, ran } = counting();
  const shared = sharingRuns(pool, flaws, {});
  await shared.run(asked(one, [1, 2]));
  await shared.run(asked(other, [2, 3]));
  await shared.run(asked(shorter, [1, 2]));
  expect(ran).toEqual([`${one.name} 1 2`, 'other 2 3', 'shorter 1 2']);
});
