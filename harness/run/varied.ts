/**
 * What differs from run to run beside faults: limits and the shape of the load, drawn from the seed (`Scenario.varied`). A table
 * that no run fills hides what happens when it is full.
 *
 * The history's header has what was drawn, and whoever is told a run operation by operation is told the settings too.
 */

import type { Flaw, Scenario } from '../core/model/target.ts';
import type { VariantSettings } from '../core/model/types.ts';
import { createRandom, type Random } from '../core/util/random.ts';

interface Circumstances {
  readonly scenario: Scenario;
  readonly variant: VariantSettings;
  readonly flaw?: Flaw;
  readonly seed: number;
}

/** The same with all drawn. What makes the flaw stays as it is. */
export function drawVaried<T extends Circumstances>(given: T): T {
  const { scenario, variant, flaw, seed } = given;
  const { varied } = scenario;
  if (varied === undefined) return given;
  const random = createRandom(seed).split('varied');
  const settings = pickEach(varied.settings ?? {}, random.split('settings'));
  const { rate = scenario.rate, concurrency = scenario.concurrency } = pickEach(
    { rate: varied.rate ?? [scenario.rate], concurrency: varied.concurrency ?? [scenario.concurrency] },
    random.split('load'),
  );
  return {
    ...given,
    variant: { ...variant, ...settings, ...pick(variant, Object.keys(flaw?.switches ?? {})) },
    scenario: {
      ...scenario,
      ...{ rate, concurrency },
      workloadOptions: {
        ...scenario.workloadOptions,
        ...pickEach(varied.workloadOptions ?? {}, random.split('workload')),
      },
    },
  };
}

/** Each by its name, so that one more does not move the others. */
const pickEach = <T>(choices: Readonly<Record<string, readonly T[]>>, random: Random): Record<string, T> =>
  Object.fromEntries(Object.entries(choices).map(([name, values]) => [name, random.split(name).pick(values)]));

const pick = (from: VariantSettings, names: readonly string[]): VariantSettings =>
  Object.fromEntries(names.flatMap((name) => (name in from ? [[name, from[name] as string]] : [])));
