// Finds the shortest non-linearizable prefix of a history. A prefix ends at a return: later calls are omitted, and
// operations still in flight may or may not have taken effect. The search starts near the point at which the violation
// was detected, because the violation is rarely much earlier.
import { outputOf } from '../model.ts';
import type { Partition } from '../partition.ts';
import { buildProblem, type Problem } from '../search/problem.ts';
import { findOrder } from '../search/search.ts';
import { byReturn } from '../search/timeline.ts';
import type { Operation } from '../types.ts';

interface Prefix {
  /** The first operation whose return cannot be linearized. */
  readonly stuck: number;
  /** A linearization of the operations that returned earlier. */
  readonly order: readonly number[];
}

/** Configurations per prefix, in addition to a few per operation. */
const BUDGET = 20_000;

/**
 * Locates the first return that cannot be linearized, by galloping search.
 *
 * @param possible The number of returns that are known to be linearizable.
 * @param impossible The index of a return whose prefix is known not to be linearizable.
 * @param fromAbove Whether to start near `impossible` instead of near `possible`.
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

/** Whether `op` was in flight when `stuck` returned. */
export function isInFlight<I, O>(operations: readonly Operation<I, O>[], op: number, stuck: number): boolean {
  const end = operations[stuck]?.return as number;
  const { call, return: returned = Number.POSITIVE_INFINITY } = operations[op] as Operation<I, O>;
  return call <= end && (returned > end || (returned === end && op >= stuck));
}

interface Cut {
  /** The operations called before the prefix ends. */
  readonly kept: readonly number[];
  readonly isCut: (op: number) => boolean;
}

/** The prefix that ends with the return of `last`. */
export function cut<S, I, O>({ operations }: Partition<S, I, O>, last: number): Cut {
  const end = operations[last]?.return as number;
  const kept: number[] = [];
  operations.forEach(({ call }, op) => {
    if (call <= end) kept.push(op);
  });
  return { kept, isCut: (op) => op !== last && isInFlight(operations, op, last) };
}

/** Returns a linearization, `false` if none exists, or `undefined` if the budget ran out. */
function orderOf<S, I, O>(part: Partition<S, I, O>, { kept, isCut }: Cut): readonly number[] | false | undefined {
  const decided = part.model.decide && decide(part, { kept, isCut });
  if (decided !== undefined) return decided;
  const { order } = findOrder(prefixProblem(part, { kept, isCut }, true), 4 * kept.length + BUDGET);
  return order ? order.map((op) => kept[op] as number) : order;
}

/** Checks a prefix with `model.decide`, to which in-flight operations must be passed as lost. */
function decide<S, I, O>(part: Partition<S, I, O>, { kept, isCut }: Cut): readonly number[] | false | undefined {
  const { model, operations } = part;
  const decideOn = (ops: readonly number[]) =>
    model.decide?.(
      ops.map((op) => {
        const operation = operations[op] as Operation<I, O>;
        return isCut(op) ? { ...operation, return: undefined, output: undefined } : operation;
      }),
    );
  // First omit the in-flight operations that have an output. They are optional, and rarely needed.
  const withoutOutputs = kept.filter((op) => {
    const { input, output } = operations[op] as Operation<I, O>;
    return !isCut(op) || (output === undefined && model.supposeLost?.(input) === undefined);
  });
  const first = decideOn(withoutOutputs);
  if (first?.verdict === 'valid') return first.order.map((i) => withoutOutputs[i] as number);
  if (withoutOutputs.length === kept.length) return first && false;
  const second = decideOn(kept);
  if (second?.verdict === 'invalid') return false;
  const order = second?.order.map((i) => kept[i] as number);
  return order && isLegalOrder(part, order) ? order : undefined;
}

function isLegalOrder<S, I, O>({ model, operations }: Partition<S, I, O>, order: readonly number[]): boolean {
  let state: S | undefined = model.init;
  for (const op of order) {
    const operation = operations[op] as Operation<I, O>;
    state = model.step(state, operation.input, outputOf(model, operation));
    if (state === undefined) return false;
  }
  return true;
}

export function prefixProblem<S, I, O>(
  part: Partition<S, I, O>,
  { kept, isCut }: Cut,
  pruned: boolean,
): Problem<S, I, O> {
  const operations = kept.map((op) => part.operations[op] as Operation<I, O>);
  return buildProblem(part.model, operations, { pruned, isCut: (op) => isCut(kept[op] as number) });
}
