/** The `define…` functions give an object literal its type without widening it. */

import type { Nemesis } from '../faults/cluster.ts';
import { HarnessError } from '../util/errors.ts';
import type { Workload } from './target.ts';
import type { Completion, Invocation, Nanos } from './types.ts';
import type { Checker } from './verdict.ts';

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
