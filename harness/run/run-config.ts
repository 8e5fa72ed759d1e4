/**
 * Derives the scenario and the target settings of a run from a test, a world and the user's overrides. Every command
 * uses these functions, so a replay gets the same configuration as the original run.
 */

import { isAsPlanned } from '../core/model/as-planned.ts';
import type { Driver } from '../core/model/driver.ts';
import type { Overrides } from '../core/model/finding.ts';
import type { StepControls } from '../core/model/steps.ts';
import type {
  Control,
  FaultPlan,
  FaultRule,
  Pattern,
  Range,
  Scenario,
  Target,
  Varied,
  Workload,
} from '../core/model/target.ts';
import type {
  Changes,
  HistoryHeader,
  JsonObject,
  Nanos,
  Provenance,
  ScheduledFault,
  Script,
  VariantSettings,
  WorldKind,
} from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import type { Fork, TrialProbes, World, WorldOptions } from '../core/model/world.ts';
import type { Test } from '../core/test/test.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { NamedTest, Registries } from './registry.ts';

export type { Overrides };

/** Creates the world of a run. */
export interface WorldFactory {
  (options: WorldOptions): World | Promise<World>;
  /** Finds the images and variables of a run, for the header of its history. */
  provenance?(
    run: Pick<WorldOptions, 'target' | 'variant' | 'roles'> & Pick<HistoryHeader, 'schedule'>,
  ): Promise<Provenance>;
}

export interface RunConfig extends TrialProbes {
  /** An earlier trial of the search had a verdict, so an error in this one is not a mistake in the config. */
  readonly followsVerdict?: boolean;
  readonly target: Target;
  /** Recorded in the header, so that the stored history can be checked and replayed. */
  readonly pattern?: Pattern;
  /** The test that the scenario belongs to. Its sabotage applies. */
  readonly test?: Test;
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
  /** How `scenario` differs from the planned one. Recorded in the header. */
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
  /** Receives a line on how far the run has come, about once in a second of real time. */
  readonly heartbeat?: ((text: string) => void) | undefined;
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

/** Everything that `runOnce` needs except the seed and the registries. */
export function runConfigOf({ target, pattern, test }: NamedTest, world: WorldKind, given: Overrides = {}) {
  const overrides = withSwarmDuration(test, world, given);
  const scenario = scenarioOf(test, world, overrides);
  const settings = settingsOf(target, test, scenario);
  return { target, pattern, test, world, scenario, settings, ...changesOf(overrides) };
}

/**
 * The minimum duration of a run under a swarm of faults. In a shorter run the faults would pile up and no operation would succeed.
 * In Docker, injecting, verifying and healing one fault takes a good part of a second.
 */
const swarmDuration: Partial<Readonly<Record<WorldKind, Nanos>>> = { sim: 10_000_000_000, docker: 20_000_000_000 };

export function withSwarmDuration(test: Control, world: WorldKind, overrides: Overrides): Overrides {
  const isSwarm = overrides.faultPlan?.some((part) => 'swarm' in part) === true;
  const minimum = swarmDuration[world];
  if (minimum === undefined || !isSwarm || overrides.duration !== undefined) return overrides;
  return { ...overrides, duration: Math.max(minimum, scenarioOf(test, world).duration) };
}

/** Adds the known failures to the overrides of a test with steps. They change its course, so a replay needs them too. */
export const withKnown = (test: Control, overrides: Overrides, known: Overrides['known']): Overrides =>
  known !== undefined && test.scenario.steps !== undefined ? { ...overrides, known } : overrides;

/** Steps depend on their own load and faults, so they take only the user's settings, and a duration if they are open-ended. */
export function scenarioOf(test: Control, world: WorldKind, overrides: Overrides = {}): Scenario {
  const { nemesis, faultPlan, rounds, ...changes } = overrides;
  const { stopEarly: _, otherFaults: __, episode: ___, set, ...fields } = changes;
  const planned = { ...test.scenario, ...(world === 'docker' ? test.inDocker : {}) };
  const settings = set && { ...planned.settings, ...set };
  if (planned.steps !== undefined) {
    const duration = planned.steps.isOpenEnded ? fields.duration : undefined;
    return { ...(rounds ? withControls(planned, { rounds }) : planned), ...defined({ settings, duration }) };
  }
  const scenario = { ...planned, ...fields };
  const faults = nemesis?.split(',').map((name) => repeatedFault(name, scenario.duration)) ?? faultPlan;
  return {
    ...scenario,
    // A different workload does not accept the planned workload's options.
    ...(scenario.workload === planned.workload ? {} : { workloadOptions: {} }),
    ...defined({ varied: variedWithout(planned, changes), faults, settings }),
  };
}

/** Gives the scenario's steps these controls too, if it has any. */
export function withControls(scenario: Scenario, added: Partial<StepControls>): Scenario {
  const { steps } = scenario;
  return steps === undefined
    ? scenario
    : { ...scenario, steps: { ...steps, addedControls: { ...steps.addedControls, ...added } } };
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
  const { nemesis, faultPlan, rounds: _, ...changes } = overrides;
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

/** Whether the run uses the test's own faults and load. */
export const isPlanned = (overrides: Overrides): boolean => isAsPlanned(changesOf(overrides).changed);

/** Whether the user's overrides caused the error. Every run would then throw it, so the whole suite is refused. */
export const isUsageError = (error: unknown, overrides: Overrides): error is HarnessError =>
  error instanceof HarnessError && error.code === 'bad-usage' && !isPlanned(overrides);

/** Keeps the load of the source world, and observes and checks as is usual in the world that the run is replayed in. */
export function crossWorldScenario(
  test: Control,
  source: WorldKind,
  world: WorldKind,
  overrides?: Overrides,
): Scenario {
  const original = scenarioOf(test, source, overrides);
  if (source === world) return original;
  const { settle, observeEvery, checkers } = scenarioOf(test, world, overrides);
  return { ...original, settle, observeEvery, checkers };
}

/** Alternates faults and pauses of 10% to 20% of the run each. */
function repeatedFault(nemesis: string, duration: Nanos): FaultRule {
  const range: Range = [Math.round(duration / 10), Math.round(duration / 5)];
  return { nemesis, first: range, lasts: range, gap: range };
}

/** The target's settings in a test: the reference, the scenario's settings and the test's own. */
export const settingsOf = (target: Target, test: Test, scenario: Scenario): VariantSettings => ({
  ...target.reference,
  ...scenario.settings,
  ...test.settings,
});

/** The workload's checkers describe its load, which a test of points does not have. */
export const checkersOf = (
  { test, scenario }: Pick<RunConfig, 'test' | 'scenario'>,
  workload: Workload,
  options: JsonObject,
): readonly Checker[] => [...(test?.kind === 'points' ? [] : workload.checkers(options)), ...scenario.checkers];

/** The seed of a suite's run number `index`. */
export const seedOf = (baseSeed: number, index: number): number => (baseSeed + index) >>> 0;
