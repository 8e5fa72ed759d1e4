/** Defines targets, patterns and flaws. Durations that are written as text become numbers. */
import {
  type Containers,
  each,
  type Replace,
  resolveContainers,
  resolveScenario,
  type Scenarios,
  update,
} from '../../harness/core/model/inputs.ts';
import type { Control, System } from '../../harness/core/model/target.ts';
import type { FailurePattern, Flaw, Signal, Target } from './flaws.ts';

/** A `Flaw` whose durations may be text. */
export type FlawInput = Replace<Flaw, Scenarios>;

/** A `FailurePattern` whose durations may be text. */
export type PatternInput = Replace<
  FailurePattern,
  { flaws: readonly FlawInput[]; controls: readonly Replace<Control, Scenarios>[] }
>;

/** A `Target` whose durations may be text. */
export type TargetInput = Replace<Target, { system: Replace<System, Containers>; patterns: readonly PatternInput[] }>;

const resolveFlaw = (flaw: FlawInput): Flaw => update(flaw, { scenario: resolveScenario, inDocker: resolveScenario });

const resolvePattern = (pattern: PatternInput): FailurePattern =>
  update(pattern, { flaws: each(resolveFlaw), controls: each(resolveFlaw) });

export const resolveTarget = (target: TargetInput): Target =>
  update(target, { patterns: each(resolvePattern), system: resolveContainers });

/**
 * Defines a system under test: its nodes, its clients and its patterns. List it under `targets` in the config file.
 * For a service that runs in containers, `defineService` is shorter.
 */
export function defineTarget<const T extends Target>(target: T): T;
export function defineTarget(target: TargetInput): Target;
export function defineTarget(target: TargetInput): Target {
  return resolveTarget(target);
}

/** Defines a failure pattern: one kind of failure, with the flaws that cause it and the scenarios that expose it. */
export function definePattern<const T extends FailurePattern>(pattern: T): T;
export function definePattern(pattern: PatternInput): FailurePattern;
export function definePattern(pattern: PatternInput): FailurePattern {
  return resolvePattern(pattern);
}

/** Defines a flaw: a deliberate bug that is switched on by a setting, and the anomalies that it must cause. */
export function defineFlaw<const T extends Flaw>(flaw: T): T;
export function defineFlaw(flaw: FlawInput): Flaw;
export function defineFlaw(flaw: FlawInput): Flaw {
  return resolveFlaw(flaw);
}

/** Defines an alert over the metrics of a run. It must fire for the buggy variant and not for the fixed one. */
export const defineSignal = <const T extends Signal>(signal: T): T => signal;
