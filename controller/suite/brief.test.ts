/** A brief run checks the same seeds as a full one, and saves time only on presenting expected results. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { History } from '../../harness/core/model/types.ts';
import { type Anomaly, invalid, valid } from '../../harness/core/model/verdict.ts';
import { readHistory } from '../../harness/histories/store.ts';
import type { Flaw } from '../../targets/catalogue/flaws.ts';
import * as notebooks from '../../targets/catalogue/notebook.fixture.ts';
import type { RunResult, TestResult } from '../../targets/catalogue/results.ts';
import { folder, suite } from './suite.fixture.ts';

const baseSeed = 100;
const anomalyOf = (name: string, at: number): Anomaly => ({ name, because: '', operations: [], at });

interface Setup {
  readonly brief: boolean;
  readonly rate?: number;
  /** The seed on which the fixed variant fails. */
  readonly regression?: number;
  readonly anomalies?: readonly Anomaly[];
}

/** Runs two flaws that share their fixed variant. Returns the findings, and every execution that was not part of shrinking. */
async function run({ brief, rate = 20, regression, anomalies = [anomalyOf('bug', 0)] }: Setup) {
  const executions: string[] = [];
  const check = ({ header: { test: name, label, seed, script } }: History) => {
    if (script === undefined) executions.push(`${name} ${label} ${seed}`);
    const fails = label === 'buggy' || (seed === regression && script === undefined);
    return fails ? invalid('test', anomalies, '') : valid('test', '');
  };
  const checkers = [{ name: 'test', check }];
  const scenario = { ...notebooks.scenario, workload: 'idle', rate, duration: 1e9, faults: [], checkers };
  const flawOf = (name: string): Flaw => ({ name, about: '', switches: {}, expect: ['bug'], scenario });
  const pattern = { ...notebooks.patternOf('test', flawOf('first')), flaws: [flawOf('first'), flawOf('second')] };
  const target = { ...notebooks.notebook, patterns: [pattern] };
  const registry = { ...notebooks, targets: { notebook: target } };
  const { findings } = await suite([], { patterns: [{ target, pattern, brief }], registry, baseSeed, seeds: 4 });
  return { tests: findings[0]?.tests ?? [], executions };
}

const shown = (result: RunResult | undefined) => ({
  ...result,
  milliseconds: 0,
  history: { ...result?.history, messages: [] },
  stored: { ...readHistory(join(folder, 'run', result?.file ?? '')).history, messages: [] },
});

const comparable = ({ test: _, shrunk: __, buggy, shown: fixed, ...rest }: TestResult) => ({
  ...rest,
  runs: [buggy?.tried, shown(buggy?.shown), shown(fixed)],
});

test('gives the findings and the stored histories of a full run', async () => {
  const brief = (await run({ brief: true })).tests.map(comparable);
  expect(brief.map(({ outcome }) => outcome)).toEqual(['PASS', 'PASS']);
  expect(brief).toEqual((await run({ brief: false })).tests.map(comparable));
});

test("repeats only the first flaw's first seed, as a determinism check", async () => {
  const { executions } = await run({ brief: true, rate: 400 });
  const fixed = [100, 100, 101, 102, 103].map((seed) => `first fixed ${seed}`);
  expect(executions.toSorted()).toEqual(['first buggy 100', 'first buggy 100', ...fixed, 'second buggy 100']);
});

test.each<[string, Setup, boolean[]]>([
  ['a short failure of the first flaw', { brief: true }, [true, false]],
  ['no long failure', { brief: true, rate: 400 }, [false, false]],
  ['every failure in a full run', { brief: false, rate: 400 }, [true, true]],
  ['every failure if the fixed variant fails too', { brief: true, rate: 400, regression: 102 }, [true, true]],
])('shrinks %s', async (_, setup, expected) => {
  expect((await run(setup)).tests.map(({ shrunk }) => shrunk !== undefined)).toEqual(expected);
});

test('keeps the earliest 100 anomalies of each name', async () => {
  const anomalies = [
    ...Array.from({ length: 150 }, (_, index) => anomalyOf('bug', 150 - index)),
    anomalyOf('late', 999),
  ];
  const kept = async (brief: boolean) =>
    (await run({ brief, anomalies })).tests[1]?.buggy?.shown?.verdicts.at(-1)?.anomalies;
  expect(await kept(true)).toEqual(anomalies.slice(50));
  expect(await kept(false)).toEqual(anomalies);
});

test.each([100, 102])('shows the run of the fixed variant that failed on seed %d', async (seed) => {
  for (const found of (await run({ brief: true, regression: seed })).tests) {
    const header = { seed, test: found.test.name };
    expect(found).toMatchObject({ failure: 'violation', shown: { valid: 'invalid', history: { header } } });
  }
});
