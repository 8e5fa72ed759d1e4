/**
 * Draws limits and the shape of the load from the seed (`Scenario.varied`), so that some runs reach limits that others never
 * do.
 *
 * The history's header records the drawn values. A scripted run uses them instead of drawing again.
 */

import { mapValues } from 'es-toolkit';
import type { Scenario } from '../core/model/target.ts';
import type { VariantSettings } from '../core/model/types.ts';
import type { Test } from '../core/test/test.ts';
import { createRandom, type Random } from '../core/util/random.ts';

interface Config {
  readonly scenario: Scenario;
  readonly settings: VariantSettings;
  readonly test?: Test;
  readonly seed: number;
}

/** Returns the configuration with all varied values drawn. The test's pinned settings stay. */
export function drawVaried<T extends Config>(config: T): T {
  const { scenario, settings, test, seed } = config;
  const { varied } = scenario;
  if (varied === undefined) return config;
  const random = createRandom(seed).split('varied');
  const drawn = pickEach(varied.settings ?? {}, random.split('settings'));
  const { rate = scenario.rate, concurrency = scenario.concurrency } = pickEach(
    { rate: varied.rate ?? [scenario.rate], concurrency: varied.concurrency ?? [scenario.concurrency] },
    random.split('load'),
  );
  return {
    ...config,
    settings: { ...settings, ...drawn, ...pick(settings, test?.pinned ?? []) },
    scenario: {
      ...scenario,
      rate,
      concurrency,
      workloadOptions: {
        ...scenario.workloadOptions,
        ...pickEach(varied.workloadOptions ?? {}, random.split('workload')),
      },
    },
  };
}

/** Each name has its own random stream, so adding one does not change the others. */
const pickEach = <T>(choices: Readonly<Record<string, readonly T[]>>, random: Random): Record<string, T> =>
  mapValues(choices, (values, name) => random.split(name).pick(values));

const pick = (from: VariantSettings, names: readonly string[]): VariantSettings =>
  Object.fromEntries(names.flatMap((name) => (name in from ? [[name, from[name] as string]] : [])));
