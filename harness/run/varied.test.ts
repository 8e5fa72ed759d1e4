import { expect, test } from 'vitest';
import type { Scenario, Varied } from '../core/model/target.ts';
import { flawOf } from '../core/model/target.ts';
import { scenario } from './notebook.fixture.ts';
import { run } from './run.fixture.ts';
import { scenarioOf } from './run-config.ts';
import { drawVaried } from './varied.ts';

const varied: Varied = { settings: { size: [1, 2, 3] }, rate: [50, 100], workloadOptions: { keys: [1, 7] } };
const of = (seed: number, more: Partial<Scenario> = {}) =>
  drawVaried({ seed, variant: { sync: true, size: 9 }, scenario: { ...scenario, varied, ...more } });

test('limits and load are drawn from the seed, each by itself', () => {
  const all = Array.from({ length: 60 }, (_, seed) => of(seed));
  expect(new Set(all.map(({ variant }) => variant.size))).toEqual(new Set([1, 2, 3]));
  expect(new Set(all.map((one) => one.scenario.rate))).toEqual(new Set([50, 100]));
  expect(all.every(({ variant }) => variant.sync === true)).toBe(true);
  expect(of(5)).toEqual(of(5));
  const less = of(5, { varied: { settings: { size: [1, 2, 3] } } });
  expect(less.variant).toEqual(of(5).variant);
});

test('the history tells what was drawn', async () => {
  const { history, variant } = await run({ seed: 3, scenario: { ...scenario, faults: [], varied } });
  expect(history.header.variant).toEqual(variant);
  expect(history.header.load?.rate).toBe(of(3).scenario.rate);
  expect(variant.size).toBe(of(3).variant.size);
});

test('what a person chooses is not drawn', () => {
  const flaw = flawOf({ name: 'c', about: '', scenario: { ...scenario, varied } });
  expect(scenarioOf(flaw, 'sim', { rate: 7 }).varied).toEqual({
    settings: varied.settings,
    workloadOptions: varied.workloadOptions,
  });
  expect(scenarioOf(flaw, 'sim', { workload: 'idle' }).varied).toEqual({
    settings: varied.settings,
    rate: varied.rate,
  });
});
