import { expect, test } from 'vitest';
import { scenario } from '../../targets/catalogue/notebook.fixture.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import type { Scenario, Varied } from '../core/model/target.ts';
import { run } from './run.fixture.ts';
import { scenarioOf } from './run-config.ts';
import { drawVaried } from './varied.ts';

const varied: Varied = { settings: { size: [1, 2, 3] }, rate: [50, 100], workloadOptions: { keys: [1, 7] } };
const of = (seed: number, more: Partial<Scenario> = {}) =>
  drawVaried({ seed, settings: { sync: true, size: 9 }, scenario: { ...scenario, varied, ...more } });

test('limits and load are drawn from the seed, independently', () => {
  const all = Array.from({ length: 60 }, (_, seed) => of(seed));
  expect(new Set(all.map(({ settings }) => settings.size))).toEqual(new Set([1, 2, 3]));
  expect(new Set(all.map((config) => config.scenario.rate))).toEqual(new Set([50, 100]));
  expect(all.every(({ settings }) => settings.sync === true)).toBe(true);
  expect(of(5)).toEqual(of(5));
  const less = of(5, { varied: { settings: { size: [1, 2, 3] } } });
  expect(less.settings).toEqual(of(5).settings);
});

test('the header records the drawn values', async () => {
  const { history, variant: settings } = await run({ seed: 3, scenario: { ...scenario, faults: [], varied } });
  expect(history.header.variant).toEqual(settings);
  expect(history.header.load?.rate).toBe(of(3).scenario.rate);
  expect(settings.size).toBe(of(3).settings.size);
});

test('a value that the user sets is not drawn', () => {
  const flaw = testOf({ name: 'c', about: '', scenario: { ...scenario, varied } });
  expect(scenarioOf(flaw, 'sim', { rate: 7 }).varied).toEqual({
    settings: varied.settings,
    workloadOptions: varied.workloadOptions,
  });
  expect(scenarioOf(flaw, 'sim', { workload: 'idle' }).varied).toEqual({
    settings: varied.settings,
    rate: varied.rate,
  });
});
