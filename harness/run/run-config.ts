/**
 * What a pattern, a flaw and a variant come to in a given world: the scenario and the variant of one run. Everybody who
 * runs anything asks here, so that a replay is the same run.
 */

import { isAsPlanned } from '../core/model/as-planned.ts';
import {
  type FailurePattern,
  type FaultPlan,
  type FaultRule,
  type Flaw,
  flawOf,
  type Range,
  type Scenario,
  type Target,
  type Varied,
} from '../core/model/target.ts';
import type { Changes, Nanos, VariantSettings, WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { NamedFlaw } from './registry.ts';

export type VariantName = 'flawed' | 'fixed';

/** All that decides a run but its seed and what its names stand for. */
export function circumstancesOf(
  { target, pattern, flaw }: NamedFlaw,
  twin: VariantName,
  world: WorldKind,
  given: Overrides = {},
) {
  const overrides = withTimeForStorms(flaw, world, given);
  const scenario = scenarioOf(flaw, world, overrides);
  return {
    ...{ target, pattern, flaw, twin, world, scenario, variant: variantOf(target, flaw, scenario, twin) },
    ...changesOf(overrides),
  };
}

/**
 * Where many classes of faults go on at once, those of a short run would pile up, and nobody would be served. In containers each is
 * hit, proven and healed in real time, a good part of a second.
 */
const stormLasts: Partial<Readonly<Record<WorldKind, Nanos>>> = { sim: 10_000_000_000, docker: 20_000_000_000 };

export function withTimeForStorms(flaw: Flaw, world: WorldKind, overrides: Overrides): Overrides {
  const isStorm = overrides.weather?.some((part) => 'swarm' in part) === true;
  const lasts = stormLasts[world];
  if (lasts === undefined || !isStorm || overrides.duration !== undefined) return overrides;
  return { ...overrides, duration: Math.max(lasts, scenarioOf(flaw, world).duration) };
}

/** What a person changed for this run, over what the pattern says. */
export interface Overrides extends Changes {
  /** This one, or several with commas between, without options, instead of the scenario's faults. */
  readonly nemesis?: string;
  /** The same as the scenario's faults, instead of them. */
  readonly weather?: readonly FaultPlan[];
}

export function scenarioOf(flaw: Flaw, world: WorldKind, overrides: Overrides = {}): Scenario {
  const { nemesis, weather, stopEarly: _, otherFaults: __, ...plain } = overrides;
  const planned = { ...flaw.scenario, ...(world === 'docker' ? flaw.inDocker : {}) };
  const scenario = { ...planned, ...plain };
  return {
    ...scenario,
    // Another workload does not know the options of the one that was planned.
    ...(scenario.workload === planned.workload ? {} : { workloadOptions: {} }),
    ...defined({ varied: unchosen(planned, plain) }),
    ...defined({ faults: weather }),
    ...(nemesis === undefined
      ? {}
      : { faults: nemesis.split(',').map((name) => againAndAgain(name, scenario.duration)) }),
  };
}

/** What a person has chosen is drawn no more. */
function unchosen({ varied, workload }: Scenario, chosen: Partial<Scenario>): Varied | undefined {
  if (varied === undefined) return undefined;
  const { rate, concurrency, workloadOptions, ...rest } = varied;
  const isOther = chosen.workload !== undefined && chosen.workload !== workload;
  return {
    ...rest,
    ...(chosen.rate === undefined ? defined({ rate }) : {}),
    ...(chosen.concurrency === undefined ? defined({ concurrency }) : {}),
    ...(isOther ? {} : defined({ workloadOptions })),
  };
}

/** What of it a history's header has to tell: its schedule tells which faults. Empty where nothing is changed. */
export function changesOf({ nemesis, weather, ...plain }: Overrides): { readonly changed?: Changes } {
  const otherFaults = nemesis !== undefined || (weather !== undefined && !isOneCrash(weather));
  const changed = otherFaults ? { ...plain, otherFaults } : plain;
  return Object.keys(changed).length === 0 ? {} : { changed };
}

/** What `pitchpole crash` tries, and its replays: no fault plan of a person's, but one fault that every limit has to bear. */
const isOneCrash = ([one, ...others]: readonly FaultPlan[]): boolean =>
  one !== undefined && others.length === 0 && 'at' in one && 'nemesis' in one.of && one.of.nemesis === 'crash-point';

/** Whether it is the flaw's own faults and load that it is judged under. */
export const isPlanned = (overrides: Overrides): boolean => isAsPlanned(changesOf(overrides).changed);

/** A run broke of what a person had asked for, and not of a pattern: each run would, so the whole suite is refused. */
export const askedWrongly = (error: unknown, overrides: Overrides): error is HarnessError =>
  error instanceof HarnessError && error.code === 'bad-usage' && !isPlanned(overrides);

/** A flaw as it is judged: its signal is an alert that was fitted to its own faults and load, and is not asked under others. */
export function judgedUnder(overrides: Overrides, flaw: Flaw): Flaw {
  const { signal: _, ...unsignalled } = flaw;
  return isPlanned(overrides) ? flaw : unsignalled;
}

/** The load of the world that a run comes from; in the other one it is looked at, and judged, as is usual there. */
export function scenarioElsewhere(flaw: Flaw, from: WorldKind, world: WorldKind, overrides?: Overrides): Scenario {
  const origin = scenarioOf(flaw, from, overrides);
  if (from === world) return origin;
  const { settle, observeEvery, checkers } = scenarioOf(flaw, world, overrides);
  return { ...origin, settle, observeEvery, checkers };
}

/** A fault for a tenth of the time or two, then as long a rest, and so on. */
function againAndAgain(nemesis: string, duration: Nanos): FaultRule {
  const range: Range = [Math.round(duration / 10), Math.round(duration / 5)];
  return { nemesis, first: range, lasts: range, gap: range };
}

/** The flaws of a pattern, and after them its controls, which stand as flaws without switches. */
export const flawsOf = ({ flaws, controls = [] }: FailurePattern): readonly Flaw[] => [
  ...flaws,
  ...controls.map(flawOf),
];

/** The reference, the scenario's settings for both variants, and for the flawed one the flaw's switches. */
export function variantOf(target: Target, flaw: Flaw, scenario: Scenario, twin: VariantName): VariantSettings {
  return { ...target.reference, ...scenario.settings, ...(twin === 'flawed' ? flaw.switches : {}) };
}

/** A flaw that expects nothing: only the fixed variant is run. */
export const isControl = (flaw: Flaw): boolean => flaw.expect.length === 0;

/** Seed number `index` of a suite. */
export const seedOf = (baseSeed: number, index: number): number => (baseSeed + index) >>> 0;
