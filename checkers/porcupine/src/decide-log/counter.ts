// The counter. If all additions have the same amount, a read shows how many took effect: at least that many before its
// return, and at most that many before its call. Different amounts make this a subset-sum problem, which is left to the
// search.

import type { CounterInput } from '../models/counter.ts';
import type { Decision, Operation } from '../types.ts';
import { decideEntries } from './entries.ts';

/**
 * Decides in O(n log n) if all non-zero additions have the same amount and all sums are safe integers. Additions of 0
 * are treated as reads.
 *
 * Each addition fills a slot (see `fillSlots`). A read of k additions was called before slot k (zero-based) was filled,
 * and returned after slot k - 1 was. If the slots meet these bounds, the read takes effect at its call or when slot k -
 * 1 is filled, whichever is later.
 */
export function decideCounter(initial: number, operations: readonly Operation<CounterInput>[]): Decision | undefined {
  const amountOf = (input: CounterInput): number => (input.action === 'add' ? input.by : 0);
  const amounts = operations.map(({ input }) => amountOf(input)).filter((by) => by !== 0);
  const [amount = 1] = amounts;
  if (amounts.some((by) => by !== amount)) return undefined;
  if (![amount, initial, initial + amount * amounts.length].every(Number.isSafeInteger)) return undefined;
  const adds = (input: CounterInput): boolean => amountOf(input) !== 0;
  return decideEntries([], operations, adds, (_, output) => {
    const count = typeof output === 'number' ? (output - initial) / amount : Number.NaN;
    return { least: count, most: count };
  });
}
