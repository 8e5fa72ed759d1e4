/**
 * The `define…` functions give an object literal its type without widening it, and convert durations that are written as
 * text to numbers.
 */

import type { Nemesis } from '../faults/cluster.ts';
import { HarnessError } from '../util/errors.ts';
import {
  type FlawInput,
  type PatternInput,
  resolveFlaw,
  resolvePattern,
  resolveTarget,
  type TargetInput,
} from './inputs.ts';
import type { FailurePattern, Flaw, Signal, Target, Workload } from './target.ts';
import type { Completion, Invocation, Nanos } from './types.ts';
import type { Checker } from './verdict.ts';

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

/** Defines a kind of fault. List it under `nemeses` in the config file, then use its name in fault plans and `--nemesis`. */
export const defineNemesis = <const T extends Nemesis>(nemesis: T): T => nemesis;

/** Defines the operations that clients perform and the checkers for them. List it under `workloads` in the config file. */
export const defineWorkload = <const T extends Workload>(workload: T): T => workload;

/**
 * Defines a check of a recorded history.
 *
 * @example
 * defineChecker({
 *   name: 'enough-operations',
 *   check: ({ operations }) => (operations.length >= 100 ? valid : unknown)('enough-operations', `${operations.length} operations`),
 * });
 */
export const defineChecker = <const T extends Checker>(checker: T): T => checker;

/** Defines an alert over the metrics of a run. It must fire for the buggy variant and not for the fixed one. */
export const defineSignal = <const T extends Signal>(signal: T): T => signal;

/**
 * Creates a client from an async function. If the function throws, the operation is `info` (outcome unknown), never `fail`.
 * A programming error, such as a TypeError or ReferenceError, ends the run with its stack trace.
 *
 * @example
 * (connection) => promisedClient(async ({ key }) => ({ type: 'ok', output: await read(connection.address(connection.node), key) }))
 */
export const promisedClient = (
  perform: (invocation: Invocation) => Promise<Completion>,
  close: () => void = () => {},
): { invoke(invocation: Invocation, done: (completion: Completion) => void): void; close(): void } => ({
  invoke(invocation, done) {
    return perform(invocation).then(done, (error: unknown) => {
      if (isProgrammingError(error) || isRefusedInput(error)) throw error;
      done({ type: 'info', error: String(error) });
    });
  },
  close,
});

/** Such as an answer past the limit of its size. */
const isRefusedInput = (error: unknown): boolean => error instanceof HarnessError && error.code === 'bad-input';

/** `fetch` also throws a TypeError for a network failure, but sets its `cause`. */
const isProgrammingError = (error: unknown): boolean =>
  error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);

/** Converts milliseconds to nanoseconds, the unit of all times in scenarios and histories. */
export const milliseconds = (count: number): Nanos => count * 1_000_000;

/** Converts seconds to nanoseconds, the unit of all times in scenarios and histories. */
export const seconds = (count: number): Nanos => count * 1_000_000_000;
