// Staleness bounded in writes: a read may return any of the last k values. This is linearizability of an object that
// remembers k values, so the same search applies, at a cost that grows with k.
import { checkOperations } from '../check.ts';
import { defineModel } from '../model.ts';
import type { RegisterInput } from '../models/register.ts';
import { register } from '../models/register.ts';
import type { CheckOptions, Operation, Result } from '../types.ts';
import { canonicalKey, sameJson } from '../util/key.ts';
import { findLinearOrder } from './linear-order.ts';

/** Options for `checkKAtomic`. */
export interface KAtomicOptions<V> extends CheckOptions {
  /** The value before the first write. */
  readonly initial: V;
  /** The number of recent values that a read may return. 1 is linearizability. */
  readonly k: number;
}

/**
 * A register whose reads may return any of the last `k` values, counting `initial` as the first write. The state lists
 * them from oldest to newest.
 *
 * @throws RangeError if `k` is not a positive integer.
 */
export function kAtomicRegister<V>({ initial, k }: { readonly initial: V; readonly k: number }) {
  if (!(Number.isInteger(k) && k >= 1)) throw new RangeError(`k is ${k}, but must be an integer of at least 1`);
  return defineModel<readonly V[], RegisterInput<V>, V>({
    name: `${k}-atomic register`,
    init: [initial],
    step(state, input, output) {
      if (input.action === 'write') return [...state, input.value].slice(-k);
      return output === undefined || state.some((value) => sameJson(value, output)) ? state : undefined;
    },
    readOnly: (input) => input.action === 'read',
  });
}

/**
 * Checks whether a register history is k-atomic (Aiyer, Alvisi and Bazzi 2005, "On the availability of non-strict
 * quorum systems"; Golab, Li and Shah 2011): whether some order that respects real time has every read return one of
 * the last `k` values written.
 *
 * @throws RangeError if `k` is not a positive integer.
 */
export function checkKAtomic<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  { initial, k, ...options }: KAtomicOptions<V>,
): Result<unknown> {
  if (k === 1) return checkOperations(register<V>({ initial }), operations, options);
  return checkOperations(kAtomicRegister({ initial, k }), operations, options);
}

/**
 * Bounds on the result of `smallestK` or `smallestDelta`. They are equal if the budget sufficed. Both are infinite if a
 * read returned a value that had not been written.
 */
export interface Smallest {
  /** The lower bound: the history fails with any smaller value. */
  readonly least: number;
  /** The upper bound: the history passes with this value. */
  readonly most: number;
  readonly configurations: number;
}

const DEFAULT_CONFIGURATIONS = 1_000_000;

/** Finds the smallest k for which a register history is k-atomic. */
export function smallestK<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  { initial, budget = {} }: CheckOptions & { readonly initial: V },
): Smallest {
  let remaining = budget.configurations ?? DEFAULT_CONFIGURATIONS;
  const total = remaining;
  let most = staleness(operations, initial);
  let least = 1;
  if (most === Number.POSITIVE_INFINITY) return { least: most, most, configurations: 0 };
  // Small values are both the cheapest and the most likely, so double first and then bisect.
  for (let k = 1; least < most; k = Math.min(2 * k, (least + most) >> 1)) {
    k = Math.max(k, least);
    const model = k === 1 ? undefined : kAtomicRegister({ initial, k });
    const { order, configurations } = model
      ? findLinearOrder(model, operations, remaining)
      : findLinearOrder(register<V>({ initial }), operations, remaining);
    remaining -= configurations;
    if (order === undefined || remaining <= 0) break;
    if (order) most = k;
    else least = k + 1;
  }
  return { least, most, configurations: total - remaining };
}

/**
 * An upper bound on k: the staleness if each write takes effect at its call and each read at its return. It is finite
 * unless a read returned a value that had not been written.
 */
function staleness<V>(operations: readonly Operation<RegisterInput<V>, V>[], initial: V): number {
  const points = operations.flatMap(({ input, output, call, return: returned }) => {
    if (input.action === 'write') return [{ at: call, isRead: false, key: canonicalKey(input.value) }];
    return returned === undefined || output === undefined
      ? []
      : [{ at: returned, isRead: true, key: canonicalKey(output) }];
  });
  points.sort((a, b) => a.at - b.at || Number(a.isRead) - Number(b.isRead));
  let writes = 0;
  let most = 1;
  const lastWrite = new Map([[canonicalKey(initial), 0]]);
  for (const { isRead, key } of points) {
    if (!isRead) lastWrite.set(key, ++writes);
    else most = Math.max(most, writes - (lastWrite.get(key) ?? Number.NEGATIVE_INFINITY) + 1);
  }
  return most;
}
