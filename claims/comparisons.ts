/** Experiments that read one number off runs which differ in one thing. */

import type { Scenario } from '../harness/core/model/pattern.ts';
import { percent } from '../targets/compositions/checkers/figures.ts';
import { type Evidence, inTurn, seeds, verdictOf } from './evidence.ts';
import type { Gauge } from './gauges.ts';
import { changed, type FlawName, fixed, flawed, run, type Setup } from './setups.ts';

export interface Rule {
  /** What the row needs, for the page. */
  readonly text: string;
  /** Undefined where these values neither confirm nor refute. */
  holds(first: number, second: number): boolean | undefined;
}

/** For what the document says can happen: that it did not happen here refutes nothing. */
export const grows = (factor = 2): Rule => ({
  text: `Asked for: at least ${factor} times as much.`,
  holds: (first, second) => (second > 0 && second >= factor * first) || undefined,
});

/** For a remedy: it is refuted where it takes away less than a tenth. */
export const shrinks = (factor = 2): Rule => ({
  text: `Asked for: at most ${percent(1 / factor)} of it.`,
  holds(first, second) {
    if (first === 0) return undefined;
    if (second * factor <= first) return true;
    return second > 0.9 * first ? false : undefined;
  },
});

export const ratio = (least: number, most: number): Rule => ({
  text: `Asked for: ${least} to ${most} times as much.`,
  holds: (first, second) => (first === 0 ? undefined : second >= least * first && second <= most * first),
});

export const stops: Rule = {
  text: 'Asked for: some, and then none.',
  holds: (first, second) => first > 0 && second === 0,
};

export const atMost = (most: number): Rule => ({
  text: `Asked for: at most ${most}.`,
  holds: (first) => first <= most,
});

/** The figure is told, and decides nothing, for this reason. */
export const onlyTold = (text: string): Rule => ({ text, holds: () => undefined });

/** @param setups one or two, by what the page calls them: `with 8 shards` */
export const compared =
  (gauge: Gauge, setups: Readonly<Record<string, Setup>>, rule: Rule): Evidence =>
  async () => {
    const values = await inTurn(Object.values(setups), (setup) =>
      inTurn(seeds, async (seed) => gauge.of((await run(setup, seed)).history)),
    );
    const outcomes = seeds.map((_, place) => {
      const [first = Number.NaN, second = first] = values.map((ofSetup) => ofSetup[place]);
      return Number.isFinite(first + second) ? rule.holds(first, second) : undefined;
    });
    const figures = Object.keys(setups).map((label, place) => `${rangeText(values[place] ?? [])} ${label}`);
    return verdictOf(outcomes, `Measured, ${gauge.what}: ${figures.join('; ')}. ${rule.text}`);
  };

/** The number tells a run with this flaw from a sound one under the same faults. */
export const rises = (name: FlawName, gauge: Gauge, factor = 2): Evidence =>
  compared(
    gauge,
    { 'with the reference': fixed(name), [`with the flaw “${flawed(name).flaw.about}”`]: flawed(name) },
    grows(factor),
  );

/** The number before and after one change. */
export const varying = (
  gauge: Gauge,
  [before, setup]: readonly [string, Setup],
  [after, changes]: readonly [string, Partial<Scenario>],
  rule: Rule,
): Evidence => compared(gauge, { [before]: setup, [after]: changed(setup, changes) }, rule);

function rangeText(values: readonly number[]): string {
  if (!values.every(Number.isFinite)) return 'not seen in every run';
  const ends = [Math.min(...values), Math.max(...values)].map((value) =>
    value >= 100 ? Math.round(value) : Number(value.toPrecision(2)),
  );
  return [...new Set(ends)].join('–');
}
