// The counter's decision: where all additions are of one amount, the k-th of them brings the counter to k times it, so that a
// read tells how many there were before its return, and that there were no more before its call. Additions
// of different amounts are another problem altogether, one of which sums are possible, and are left to the search.

import type { CounterInput } from '../models/counter.ts';
import type { Decision, Operation } from '../types.ts';
import { decideEntries } from './entries.ts';

/**
 * Decides in O(n log n) where all additions (but those of 0, which are reads) are of one amount, and all sums are safe integers.
 *
 * Additions of one amount are slots to be filled (see `fillSlots`): a read of k amounts was called before slot k (counted from
 * 0) was filled and returned after slot k - 1 was. With moments for the slots within these bounds there is one for each read: at
 * its call, or when slot k - 1 is filled if that is later.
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
