// The shortest prefix of a history that has no order. A prefix ends with a return: what was called later is not there, and
// what was still under way may have taken effect or not. Prefixes are tried near the place where the verdict
// was found first, for the history that is wrong long before it is convicted is rare.
import { outputOf } from './model.ts';
import type { Partition } from './partition.ts';
import { type Problem, pose } from './problem.ts';
import { findOrder } from './search.ts';
import { byReturn } from './timeline.ts';
import type { Operation } from './types.ts';

interface Prefix {
  /** The first operation whose return cannot be passed. */
  readonly stuck: number;
  /** An order of all that returned before. */
  readonly order: readonly number[];
}

/** Configurations for one prefix, beyond a few for each operation. */
const EFFORT = 20_000;

/**
 * @param possible the number of returns for which there is an order, as far as is known
 * @param impossible the return, counted from 0, up to which there is none
 * @param fromAbove whether to look near `impossible` first, else near `possible`
 */
export function longestPossible<S, I, O>(
  part: Partition<S, I, O>,
  possible: number,
  impossible: number,
  fromAbove: boolean,
): Prefix {
  const returns = byReturn(part.operations);
  let order: readonly number[] | undefined;
  let low = possible - 1;
  let high = impossible;
  for (let stride = 1; low + 1 < high; stride *= 2) {
    const middle = (low + high + (fromAbove ? 1 : 0)) >> 1;
    const level = fromAbove ? Math.max(high - stride, middle) : Math.min(low + stride, middle);
    const found = orderOf(part, cut(part, returns[level] as number));
    if (found === false) {
      high = level;
    } else {
      low = level;
      order = found;
    }
  }
  if (order === undefined && low >= 0) order = orderOf(part, cut(part, returns[low] as number)) || [];
  return { stuck: returns[high] as number, order: order ?? [] };
}

/** Whether `op` was called by the time that `stuck` returned, and did not return before it. */
export function isUnderWay<I, O>(operations: readonly Operation<I, O>[], op: number, stuck: number): boolean {
  const end = operations[stuck]?.return as number;
  const { call, return: returned = Number.POSITIVE_INFINITY } = operations[op] as Operation<I, O>;
  return call <= end && (returned > end || (returned === end && op >= stuck));
}

interface Cut {
  /** What was called before the end. */
  readonly kept: readonly number[];
  readonly isCut: (op: number) => boolean;
}

/** All that is known when `last` returns. */
export function cut<S, I, O>({ operations }: Partition<S, I, O>, last: number): Cut {
  const end = operations[last]?.return as number;
  const kept = operations.flatMap(({ call }, op) => (call <= end ? [op] : []));
  return { kept, isCut: (op) => op !== last && isUnderWay(operations, op, last) };
}

/** `false`: there is none. `undefined`: it was not found out. */
function orderOf<S, I, O>(part: Partition<S, I, O>, { kept, isCut }: Cut): readonly number[] | false | undefined {
  const decided = part.model.decide && decide(part, { kept, isCut });
  if (decided !== undefined) return decided;
  const { order } = findOrder(posed(part, { kept, isCut }, true), 4 * kept.length + EFFORT);
  return order ? order.map((op) => kept[op] as number) : order;
}

/** What is under way has to be given as lost, as if nobody knew what it was to return later. */
function decide<S, I, O>(part: Partition<S, I, O>, { kept, isCut }: Cut): readonly number[] | false | undefined {
  const { model, operations } = part;
  const ask = (ops: readonly number[]) =>
    model.decide?.(
      ops.map((op) => {
        const operation = operations[op] as Operation<I, O>;
        return isCut(op) ? { ...operation, return: undefined, output: undefined } : operation;
      }),
    );
  // An order without those that are to return something is an order, and they are seldom needed for one.
  const mute = kept.filter((op) => {
    const { input, output } = operations[op] as Operation<I, O>;
    return !isCut(op) || (output === undefined && model.supposeLost?.(input) === undefined);
  });
  const first = ask(mute);
  if (first?.verdict === 'valid') return first.order.map((i) => mute[i] as number);
  if (mute.length === kept.length) return first && false;
  const second = ask(kept);
  if (second?.verdict === 'invalid') return false;
  const order = second?.order.map((i) => kept[i] as number);
  return order && isPossible(part, order) ? order : undefined;
}

function isPossible<S, I, O>({ model, operations }: Partition<S, I, O>, order: readonly number[]): boolean {
  let state: S | undefined = model.init;
  for (const op of order) {
    const operation = operations[op] as Operation<I, O>;
    state = model.step(state, operation.input, outputOf(model, operation));
    if (state === undefined) return false;
  }
  return true;
}

export function posed<S, I, O>(part: Partition<S, I, O>, { kept, isCut }: Cut, pruned: boolean): Problem<S, I, O> {
  const operations = kept.map((op) => part.operations[op] as Operation<I, O>);
  return pose(part.model, operations, { pruned, isCut: (op) => isCut(kept[op] as number) });
}
