// Operations put into an order that is there already. That this is always possible for a read that saw
// nothing. In an order that keeps to calls and returns, each operation has a moment, which is the latest call so far;
// the read joins at the moment of its own call.
import { countWhile } from '../lists.ts';
import { inBuckets } from './positions.ts';
import { ascending, sortBy } from './sort.ts';

/** By place in the order: the latest call up to there. None of the operations from there on returned earlier. */
export function moments(order: ArrayLike<number>, call: Float64Array): Float64Array {
  const moment = new Float64Array(order.length);
  let latest = Number.NEGATIVE_INFINITY;
  for (let place = 0; place < order.length; place++) {
    latest = Math.max(latest, call[order[place] as number] as number);
    moment[place] = latest;
  }
  return moment;
}

/** The order with each extra after as many of the order's operations as its gap says; within a gap as they are given. */
export function insert(order: ArrayLike<number>, extras: ArrayLike<number>, gaps: ArrayLike<number>): number[] {
  return inBuckets(order.length + 1, (put) => {
    for (let i = 0; i < extras.length; i++) put(gaps[i] as number, extras[i] as number);
    for (let place = 0; place < order.length; place++) put(place, order[place] as number);
  });
}

/**
 * The order, and each read after at least as many of its operations as it must, or more if they took effect before it was
 * called. (Where it must be after exactly as many, that is so: no later one took effect before its call.)
 */
export function withReads(
  { order, moment }: { readonly order: ArrayLike<number>; readonly moment: Float64Array },
  call: Float64Array,
  reads: readonly number[],
  counts: readonly number[] = [],
): number[] {
  const calls = new Float64Array(reads.map((op) => call[op] as number));
  const byCall = sortBy(calls, ascending(reads.length));
  const before = (read: number): number => countWhile(moment, (at) => at < (calls[read] as number));
  const gaps = byCall.map((read) => Math.max(before(read), counts[read] ?? 0));
  const sorted = byCall.map((read) => reads[read] as number);
  return insert(order, sorted, gaps);
}
