/** Experiments that compare one measurement between runs that differ in one respect. */

import { formatCount, percent } from '../../harness/core/measure/format.ts';
import type { Scenario } from '../../harness/core/model/pattern.ts';
import { type Evidence, mapSeries, seeds, shared, verdictOf } from './evidence.ts';
import type { Gauge } from './gauges.ts';
import { changed, type FlawName, fixed, flawed, run, type Setup } from './setups.ts';

export interface Rule {
  /** What the claim predicts, as shown to the reader. */
  readonly expected: string;
  /** Returns undefined if these values neither confirm nor refute the claim. */
  holds(first: number, second: number): boolean | undefined;
}

/** For something that can happen. If it does not happen in these runs, that refutes nothing. */
export const grows = (factor = 2): Rule => ({
  expected: `a ratio of at least ${factor}`,
  holds: (first, second) => (second > 0 && second >= factor * first) || undefined,
});

/** For a remedy. It is refuted if it lowers the value by less than 10%. */
export const shrinks = (factor = 2): Rule => ({
  expected: `a drop of at least ${percent(1 - 1 / factor)}`,
  holds(first, second) {
    if (first === 0) return undefined;
    if (second * factor <= first) return true;
    return second > 0.9 * first ? false : undefined;
  },
});

export const ratio = (min: number, max: number): Rule => ({
  expected: `a ratio of ${min} to ${max}`,
  holds: (first, second) => (first === 0 ? undefined : second >= min * first && second <= max * first),
});

export const stops: Rule = {
  expected: 'some in the first case and none in the second',
  holds: (first, second) => first > 0 && second === 0,
};

export const atMost = (max: number): Rule => ({
  expected: `at most ${formatCount(max)}`,
  holds: (value) => value <= max,
});

export const between = (min: number, max: number): Rule => ({
  expected: `${formatCount(min)} to ${formatCount(max)}`,
  holds: (value) => value >= min && value <= max,
});

const measure = async (gauge: Gauge, setup: Setup, seed: number): Promise<number> =>
  gauge.of((await run(setup, seed)).history);

const apply = (rule: Rule, [first = Number.NaN, second = first]: readonly (number | undefined)[]) =>
  Number.isFinite(first + second) ? rule.holds(first, second) : undefined;

/** @param setups one or two, by the label that the reader sees: `with 8 shards` */
export const compared = (gauge: Gauge, setups: Readonly<Record<string, Setup>>, rule: Rule): Evidence =>
  shared(async () => {
    const labels = Object.keys(setups);
    const values = await mapSeries(Object.values(setups), (setup) =>
      mapSeries(seeds, (seed) => measure(gauge, setup, seed)),
    );
    const valuesBySeed = seeds.map((_, index) => values.map((ofSetup) => ofSetup[index]));
    const results = labels.map((label, index) => `${formatRange(values[index] ?? [])} ${label}`);
    return verdictOf(
      `${gauge.what} ${labels.join(' / ')}`,
      valuesBySeed.map((ofSeed) => apply(rule, ofSeed)),
      `Measured ${gauge.what}: ${results.join('; ')}. Expected: ${rule.expected}.`,
    );
  });

/** The measurement is higher with this flaw than without it, under the same faults. */
export const rises = (name: FlawName, gauge: Gauge, factor = 2): Evidence =>
  compared(
    gauge,
    { 'without the flaw': fixed(name), [`with it (${flawed(name).test.about})`]: flawed(name) },
    grows(factor),
  );

/** Compares the measurement before and after one change. */
export const varying = (
  gauge: Gauge,
  [before, setup]: readonly [string, Setup],
  [after, changes]: readonly [string, Partial<Scenario>],
  rule: Rule,
): Evidence => compared(gauge, { [before]: setup, [after]: changed(setup, changes) }, rule);

/**
 * Tests a figure at every combination of the settings that it depends on, each with a different seed. The figure is
 * confirmed if it holds at all of them. Otherwise it is undecided, because we chose the settings.
 *
 * @param comparison what the one or two setups are: `without → with a cache`
 */
export const swept = <Setting extends string>(
  gauge: Gauge,
  comparison: string,
  grid: Readonly<Record<Setting, readonly number[]>>,
  setupsAt: (point: Readonly<Record<Setting, number>>) => readonly [Setup] | readonly [Setup, Setup],
  rule: Rule,
): Evidence =>
  shared(async () => {
    const points = Object.entries<readonly number[]>(grid).reduce<(readonly [string, number])[][]>(
      (partial, [name, values]) =>
        partial.flatMap((point) => values.map((value) => [...point, [name, value] as const])),
      [[]],
    );
    const values = await mapSeries(points, (point, index) =>
      mapSeries(setupsAt(Object.fromEntries(point) as Record<Setting, number>), (setup) =>
        measure(gauge, setup, index + 1),
      ),
    );
    const passed = values.filter((atPoint) => apply(rule, atPoint) === true).length;
    const ratios = values.flatMap(([first = 0, second = 0]) => (first > 0 && second > 0 ? [second / first] : []));
    const results = points.map(
      (point, index) =>
        `${values[index]?.map((value) => formatRange([value])).join(' → ')} at ${point.map((entry) => entry.join('=')).join(', ')}`,
    );
    return {
      status: passed === points.length ? 'confirmed' : 'undecided',
      because: [
        `Holds at ${passed} of ${points.length} settings. Expected: ${rule.expected}.`,
        ...(ratios.length === points.length ? [`Observed ratios: ${formatRange(ratios)}.`] : []),
        `Measured ${gauge.what}, ${comparison}: ${results.join('; ')}.`,
      ].join(' '),
      experiment: `${gauge.what}, ${comparison}`,
      basis: 'sweep',
    };
  });

function formatRange(values: readonly number[]): string {
  if (!values.every(Number.isFinite)) return 'not observed in every run';
  const ends = [Math.min(...values), Math.max(...values)].map((value) =>
    formatCount(value >= 100 ? Math.round(value) : Number(value.toPrecision(2))),
  );
  return [...new Set(ends)].join('–');
}
