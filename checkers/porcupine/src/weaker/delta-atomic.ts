// Staleness bounded in time: a read may return a value that was current up to delta earlier. This is linearizability
// with every read called delta earlier, so only finitely many deltas matter.

import { checkOperations } from '../check.ts';
import { type RegisterInput, register } from '../models/register.ts';
import type { CheckOptions, Operation, Result } from '../types.ts';
import { countWhile } from '../util/lists.ts';
import type { Smallest } from './k-atomic.ts';
import { findLinearOrder } from './linear-order.ts';

/** Options for `checkDeltaAtomic`. */
export interface DeltaAtomicOptions<V> extends CheckOptions {
  /** The value before the first write. */
  readonly initial: V;
  /** The maximum staleness, in the history's time unit. 0 is linearizability. */
  readonly delta: number;
}

/**
 * Checks whether a register history is Δ-atomic (Golab, Li and Shah 2011, "Analyzing consistency properties for fun and
 * profit"): linearizable once the call of every read is moved `delta` earlier. A read may thus return a value that was
 * overwritten at most `delta` before its call.
 *
 * @throws RangeError if `delta` is negative or not finite.
 */
export function checkDeltaAtomic<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  { initial, delta, ...options }: DeltaAtomicOptions<V>,
): Result<V> {
  if (!(delta >= 0 && delta < Number.POSITIVE_INFINITY)) {
    throw new RangeError(`delta is ${delta}, but must be a finite number of at least 0`);
  }
  return checkOperations(register<V>({ initial }), readsEarlier(operations, delta), options);
}

const DEFAULT_CONFIGURATIONS = 1_000_000;

/**
 * Finds the smallest Δ for which a register history is Δ-atomic, in the history's time unit. The verdict can change
 * only when a read's shifted call reaches another operation's return, so it bisects over those differences.
 */
export function smallestDelta<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  { initial, budget = {} }: CheckOptions & { readonly initial: V },
): Smallest {
  const model = register<V>({ initial });
  const total = budget.configurations ?? DEFAULT_CONFIGURATIONS;
  let remaining = total;
  const isDeltaAtomic = (delta: number): boolean | undefined => {
    const { order, configurations } = findLinearOrder(model, readsEarlier(operations, delta), Math.max(0, remaining));
    remaining -= configurations;
    return order === undefined ? undefined : order !== false;
  };
  const end = (least: number, most: number): Smallest => ({ least, most, configurations: total - remaining });

  const first = isDeltaAtomic(0);
  if (first !== false) return end(0, first ? 0 : Number.POSITIVE_INFINITY);
  const calls = operations.flatMap(({ input, call }) => (input.action === 'read' ? [call] : []));
  const returns = returnsOf(operations);
  // With this delta, no operation precedes any read.
  const last = calls.reduce((most, call) => Math.max(most, call - (returns[0] ?? call)), 0);
  const loosest = isDeltaAtomic(last);
  if (!loosest) return end(loosest === false ? Number.POSITIVE_INFINITY : 0, Number.POSITIVE_INFINITY);

  // Invariant: the history fails at `low` and passes at `high`.
  let low = 0;
  let high = last;
  for (;;) {
    const middle = middleDifference(calls, returns, low, high);
    if (middle === undefined) return end(high, high);
    const outcome = isDeltaAtomic(middle);
    if (outcome === undefined) return end(low, high);
    if (outcome) high = middle;
    else low = middle;
  }
}

function readsEarlier<V>(operations: readonly Operation<RegisterInput<V>, V>[], delta: number) {
  if (delta === 0) return operations;
  const returns = returnsOf(operations);
  return operations.map((operation) => {
    if (operation.input.action !== 'read') return operation;
    // With rounding, `call - (call - return)` may exceed that return, although the two should be concurrent.
    const reached = returns[countWhile(returns, (returned) => operation.call - returned > delta)];
    return { ...operation, call: Math.min(operation.call - delta, reached ?? operation.call) };
  });
}

function returnsOf(operations: readonly Operation[]): Float64Array {
  return Float64Array.from(operations.flatMap(({ return: returned }) => returned ?? [])).sort();
}

/**
 * Picks a pivot among the differences `call - return` between `low` and `high`: the weighted median of each call's
 * median.
 */
function middleDifference(calls: readonly number[], returns: Float64Array, low: number, high: number) {
  const medians: { at: number; weight: number }[] = [];
  let total = 0;
  for (const call of calls) {
    const from = countWhile(returns, (returned) => call - returned >= high);
    const to = countWhile(returns, (returned) => call - returned > low);
    if (from >= to) continue;
    medians.push({ at: call - (returns[(from + to) >> 1] as number), weight: to - from });
    total += to - from;
  }
  medians.sort((a, b) => a.at - b.at);
  let before = 0;
  for (const { at, weight } of medians) {
    before += weight;
    if (2 * before >= total) return at;
  }
  return undefined;
}
