/**
 * Derives the scenario and the target settings of a run from a flaw, a variant, a world and the user's overrides. Every command
 * uses these functions, so a replay gets the same configuration as the original run.
 */

import { isAsPlanned } from '../core/model/as-planned.ts';
import type { Driver } from '../core/model/driver.ts';
import type { Asked } from '../core/model/finding.ts';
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
import type {
  Changes,
  HistoryHeader,
  Nanos,
  Provenance,
  ScheduledFault,
  Script,
  VariantSettings,
  WorldKind,
} from '../core/model/types.ts';
import type { Fork, World, WorldOptions } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { NamedFlaw, Registries } from './registry.ts';

/** `flawed` is the buggy variant. */
export type VariantName = 'flawed' | 'fixed';

/** Creates the world of a run. */
export interface WorldFactory {
  (options: WorldOptions): World | Promise<World>;
  /** Finds the images and variables of a run, for the header of its history. */
  provenance?(
    run: Pick<WorldOptions, 'target' | 'variant' | 'roles'> & Pick<HistoryHeader, 'schedule'>,
  ): Promise<Provenance>;
}

export interface RunConfig {
  readonly target: Target;
  /** Recorded in the header, so that the stored history can be checked and replayed. */
  readonly pattern?: FailurePattern;
  /** The flaw that the scenario and the signal belong to, in either variant. */
  readonly flaw?: Flaw;
  /** Which variant `settings` describes. Recorded in the header; `flawed` also turns on the flaw's sabotage. */
  readonly variant?: VariantName;
  readonly scenario: Scenario;
  /** The settings that the target's nodes and clients receive. */
  readonly settings: VariantSettings;
  readonly seed: number;
  readonly world: WorldKind;
  /** Default: the world that `world` names, with its default options. */
  readonly createWorld?: WorldFactory;
  readonly registries: Registries;
  /** A fixed fault schedule. Overrides the one generated from the seed. */
  readonly schedule?: readonly ScheduledFault[];
  /** A fixed list of operations. Overrides the workload's generator. */
  readonly script?: Script;
  /** Decides the operations and faults during the run. Overrides the workload's generators and the schedule. */
  readonly driver?: Driver;
  /** How `scenario` differs from the flaw's. Recorded in the header. */
  readonly changed?: Changes;
  /** The world that the scenario was written for, if it is not `world`. Recorded in the header. */
  readonly sourceWorld?: WorldKind;
  /** Whether nodes occasionally stall in the middle of a handler. Simulator only. Default: true. */
  readonly stalls?: boolean;
  /** Whether the workload mixes in its usual share of repeated and boundary values. Default: if the checkers allow for them. */
  readonly boundaries?: boolean;
  /** Switches to different random numbers at a given moment. Simulator only. */
  readonly fork?: Fork;
  /** Stops the load as soon as an online checker finds a violation. Default: false. */
  readonly stopEarly?: boolean;
  /** Receives each line of the history as it is recorded. Those of a simulated service come at the end, unless `rewrite` is set. */
  readonly sink?: (line: string) => void;
  /** Receives all lines again at the end if any holds a secret, which may not have been known when `sink` got the line. */
  readonly rewrite?: (lines: readonly string[]) => void;
  /** Receives, at the end, every mark that the nodes reached, in order. Simulator only. */
  readonly marked?: (trail: readonly string[]) => void;
  /** Records the messages between nodes. Default: false. */
  readonly messages?: boolean;
  readonly signal?: AbortSignal;
  /** Path prefix of the node logs: `n1` writes to `<logs>.n1.log`. Only real programs write logs. */
  readonly logs?: string;
}

/** The user's changes to a pattern's scenario. */
export interface Overrides extends Changes {
  /** Comma-separated nemeses, without options, that replace the scenario's faults. */
  readonly nemesis?: string;
  /** Replaces the scenario's faults. */
  readonly faultPlan?: readonly FaultPlan[];
  /** @deprecated The name of `faultPlan` in stored results. */
  readonly weather?: readonly FaultPlan[];
}

function splitOverrides({ nemesis, weather, faultPlan = weather, ...changes }: Overrides) {
  return { nemesis, faultPlan, changes };
}

export const faultPlanOf = (overrides: Overrides): readonly FaultPlan[] | undefined =>
  splitOverrides(overrides).faultPlan;

/** The overrides as `result.json` and `progress.json` store them. */
export const storedOverrides = ({ faultPlan, ...overrides }: Overrides): Asked['overrides'] => ({
  ...overrides,
  ...defined({ weather: faultPlan }),
});

/** Everything that `runOnce` needs except the seed and the registries. */
export function runConfigOf(
  { target, pattern, flaw }: NamedFlaw,
  variant: VariantName,
  world: WorldKind,
  given: Overrides = {},
) {
  const overrides = withSwarmDuration(flaw, world, given);
  const scenario = scenarioOf(flaw, world, overrides);
  const settings = settingsOf(target, flaw, scenario, variant);
  return { target, pattern, flaw, variant, world, scenario, settings, ...changesOf(overrides) };
}

/**
 * The minimum duration of a run under a swarm of faults. In a shorter run the faults would pile up and no operation would succeed.
 * In Docker, injecting, verifying and healing one fault takes a good part of a second.
 */
const swarmDuration: Partial<Readonly<Record<WorldKind, Nanos>>> = { sim: 10_000_000_000, docker: 20_000_000_000 };

export function withSwarmDuration(flaw: Flaw, world: WorldKind, overrides: Overrides): Overrides {
  const isSwarm = faultPlanOf(overrides)?.some((part) => 'swarm' in part) === true;
  const minimum = swarmDuration[world];
  if (minimum === undefined || !isSwarm || overrides.duration !== undefined) return overrides;
  return { ...overrides, duration: Math.max(minimum, scenarioOf(flaw, world).duration) };
}

export function scenarioOf(flaw: Flaw, world: WorldKind, overrides: Overrides = {}): Scenario {
  const { nemesis, faultPlan, changes } = splitOverrides(overrides);
  const { stopEarly: _, otherFaults: __, set, ...fields } = changes;
  const planned = { ...flaw.scenario, ...(world === 'docker' ? flaw.inDocker : {}) };
  const scenario = { ...planned, ...fields };
  const faults = nemesis?.split(',').map((name) => repeatedFault(name, scenario.duration)) ?? faultPlan;
  return {
    ...scenario,
    // A different workload does not accept the planned workload's options.
    ...(scenario.workload === planned.workload ? {} : { workloadOptions: {} }),
    ...defined({ varied: variedWithout(planned, changes), faults, settings: set && { ...planned.settings, ...set } }),
  };
}

/** A value that the user has set is no longer drawn from the seed. */
function variedWithout({ varied, workload }: Scenario, chosen: Changes): Varied | undefined {
  if (varied === undefined) return undefined;
  const { rate, concurrency, workloadOptions, settings } = varied;
  const unset = Object.entries(settings ?? {}).filter(([name]) => chosen.set?.[name] === undefined);
  const isOtherWorkload = chosen.workload !== undefined && chosen.workload !== workload;
  return {
    ...defined({ settings: settings && Object.fromEntries(unset) }),
    ...(chosen.rate === undefined ? defined({ rate }) : {}),
    ...(chosen.concurrency === undefined ? defined({ concurrency }) : {}),
    ...(isOtherWorkload ? {} : defined({ workloadOptions })),
  };
}

/** The overrides as a history's header records them. The faults themselves are in the header's schedule. */
export function changesOf(overrides: Overrides): { readonly changed?: Changes } {
  const { nemesis, faultPlan, changes } = splitOverrides(overrides);
  const otherFaults = nemesis !== undefined || (faultPlan !== undefined && !isSingleCrashPoint(faultPlan));
  const changed = otherFaults ? { ...changes, otherFaults } : changes;
  return Object.keys(changed).length === 0 ? {} : { changed };
}

/** The fault plan of `pitchpole crash` and its replays. It does not count as a custom plan: every limit must hold under one crash. */
const isSingleCrashPoint = ([first, ...others]: readonly FaultPlan[]): boolean =>
  first !== undefined &&
  others.length === 0 &&
  'at' in first &&
  'nemesis' in first.of &&
  first.of.nemesis === 'crash-point';

/** Whether the run uses the flaw's own faults and load. */
export const isPlanned = (overrides: Overrides): boolean => isAsPlanned(changesOf(overrides).changed);

/** Whether the user's overrides caused the error. Every run would then throw it, so the whole suite is refused. */
export const isUsageError = (error: unknown, overrides: Overrides): error is HarnessError =>
  error instanceof HarnessError && error.code === 'bad-usage' && !isPlanned(overrides);

/** A signal is tuned to its flaw's own faults and load, so it is dropped under others. */
export function flawUnder(overrides: Overrides, flaw: Flaw): Flaw {
  const { signal: _, ...withoutSignal } = flaw;
  return isPlanned(overrides) ? flaw : withoutSignal;
}

/** Keeps the load of the source world, and observes and checks as is usual in the world that the run is replayed in. */
export function crossWorldScenario(flaw: Flaw, source: WorldKind, world: WorldKind, overrides?: Overrides): Scenario {
  const original = scenarioOf(flaw, source, overrides);
  if (source === world) return original;
  const { settle, observeEvery, checkers } = scenarioOf(flaw, world, overrides);
  return { ...original, settle, observeEvery, checkers };
}

/** Alternates faults and pauses of 10% to 20% of the run each. */
function repeatedFault(nemesis: string, duration: Nanos): FaultRule {
  const range: Range = [Math.round(duration / 10), Math.round(duration / 5)];
  return { nemesis, first: range, lasts: range, gap: range };
}

/** A pattern's flaws, followed by its controls. */
export const flawsOf = ({ flaws, controls = [] }: FailurePattern): readonly Flaw[] => [
  ...flaws,
  ...controls.map(flawOf),
];

/** The target settings of a variant: the reference, the scenario's settings and, in the buggy variant, the flaw's switches. */
export function settingsOf(target: Target, flaw: Flaw, scenario: Scenario, variant: VariantName): VariantSettings {
  return { ...target.reference, ...scenario.settings, ...(variant === 'flawed' ? flaw.switches : {}) };
}

/** A control expects no anomaly and has no buggy variant. */
export const isControl = (flaw: Flaw): boolean => flaw.expect.length === 0;

/** The variants to run for `--variant`, buggy first. */
export const variantsOf = (flaw: Flaw, wanted: 'both' | VariantName): readonly VariantName[] =>
  isControl(flaw) ? ['fixed'] : wanted === 'both' ? ['flawed', 'fixed'] : [wanted];

/** The seed of a suite's run number `index`. */
export const seedOf = (baseSeed: number, index: number): number => (baseSeed + index) >>> 0;

/** How messages refer to a variant. A control has no variants to distinguish. */
export function variantLabel(flaw: Flaw, variant: VariantName): string | undefined {
  if (flaw.sabotage !== undefined) return variant === 'flawed' ? 'with sabotage' : 'without sabotage';
  return isControl(flaw) ? undefined : `${variant === 'flawed' ? 'buggy' : 'fixed'} variant`;
}
