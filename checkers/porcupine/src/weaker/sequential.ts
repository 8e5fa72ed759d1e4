// Sequential consistency: one legal order that respects each process's program order, but not real time across
// processes. Unlike linearizability it is not compositional, so the whole history is searched at once, even if the
// model has partitions.
import { operationText, stateText } from '../model.ts';
import type { CheckOptions, Model, Operation, Unknown } from '../types.ts';
import { findLinearOrder } from './linear-order.ts';
import { buildSequentialProblem, type SearchResult, searchSequential } from './sequential-search.ts';

/** The result of `checkSequential`. */
export type SequentialResult<S> =
  | {
      readonly verdict: 'valid';
      /** The order, as indices into the history. `verifySequential` checks it independently. */
      readonly order: readonly number[];
      readonly configurations: number;
    }
  | {
      readonly verdict: 'invalid';
      readonly counterexample: SequentialCounterexample<S>;
      readonly configurations: number;
    }
  | Unknown;

/** Explains why a history is not sequentially consistent. Numbers are indices into the history. */
export interface SequentialCounterexample<S> {
  /** One of the longest legal prefixes that respect program order. */
  readonly order: readonly number[];
  /** The state after `order` of each partition that has a blocked operation. */
  readonly states: readonly { readonly partition: string | undefined; readonly state: S }[];
  /** The next operation of each process, none of which can follow `order`. */
  readonly blocked: readonly { readonly operation: number; readonly because: string }[];
  /**
   * If present, a cycle: each operation must precede the next, and the last the first. A single operation is one that
   * is legal in no reachable state.
   */
  readonly circle?: readonly number[];
  /** A one-sentence summary. */
  readonly message: string;
}

const DEFAULT_CONFIGURATIONS = 1_000_000;
const MAX_LISTED = 12;

/**
 * Checks whether a history is sequentially consistent (Lamport 1979, "How to make a multiprocessor computer that
 * correctly executes multiprocess programs"): whether `model` allows some order of all completed and any lost
 * operations that respects program order. A lost operation follows the earlier operations of its process and precedes
 * nothing.
 *
 * The problem is NP-complete (Gibbons and Korach 1997). Linearizability implies it and is tried first. For registers
 * with mostly unique values, nearly all violations are found in polynomial time. Otherwise the verdict is `unknown` if
 * `budget.configurations` runs out. The other limits of the budget are ignored.
 */
export function checkSequential<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { budget = {} }: CheckOptions = {},
): SequentialResult<S> {
  const linear = findLinearOrder(model, operations, 0);
  if (linear.order) return { verdict: 'valid', order: linear.order, configurations: linear.configurations };
  const problem = buildSequentialProblem(model, operations);
  const limit = budget.configurations ?? DEFAULT_CONFIGURATIONS;
  const search = searchSequential(problem, Math.max(0, limit - linear.configurations));
  const configurations = linear.configurations + search.configurations;
  if (search.found) return { verdict: 'valid', order: search.order, configurations };
  if (search.found === false)
    return {
      verdict: 'invalid',
      counterexample: buildCounterexample(model, operations, search, problem.circle),
      configurations,
    };
  return { verdict: 'unknown', reason: `no verdict within the budget of ${limit} configurations`, configurations };
}

/**
 * Verifies an order from `checkSequential` by replaying it against the model in linear time.
 *
 * @returns `undefined` if the order is correct, otherwise a description of the problem.
 */
export function verifySequential<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  order: readonly number[],
): string | undefined {
  const placed = new Uint8Array(operations.length);
  const states = new Map<string | undefined, S>();
  const latestCalls = new Map<number | string, number>();
  for (const index of order) {
    const operation = operations[index];
    if (operation === undefined) return `there is no operation ${index}`;
    if (placed[index]) return `operation ${index} is in the order twice`;
    placed[index] = 1;
    const { process, input, call, return: returned } = operation;
    const latestCall = latestCalls.get(process) ?? Number.NEGATIVE_INFINITY;
    if (returned !== undefined && returned < latestCall) {
      return `operation ${index} is placed after a later operation of the same process`;
    }
    latestCalls.set(process, Math.max(latestCall, call));
    const partition = model.partition?.(input);
    const state = states.has(partition) ? (states.get(partition) as S) : model.init;
    const after = model.step(state, input, returned === undefined ? model.supposeLost?.(input) : operation.output);
    if (after === undefined) return `operation ${index} is not legal at its position`;
    states.set(partition, after);
  }
  const missing = operations.findIndex((operation, index) => operation.return !== undefined && !placed[index]);
  return missing < 0 ? undefined : `operation ${missing} returned but is not in the order`;
}

function buildCounterexample<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { order, heads, stateOf }: SearchResult<S>,
  circle: readonly number[] | undefined,
): SequentialCounterexample<S> {
  const format = (state: S): string => stateText(model, state);
  const name = (op: number): string => operationText(model, operations[op] as Operation<I, O>);
  const withProcess = (op: number): string => `${name(op)} by process ${operations[op]?.process}`;
  const partitionOf = (op: number): string | undefined => model.partition?.((operations[op] as Operation<I, O>).input);
  const partitions = [...new Set(heads.map(partitionOf))];
  const states = partitions.map((partition) => ({ partition, state: stateOf(partition) }));
  const reasonFor = (op: number): string => {
    const state = stateOf(partitionOf(op));
    const { input, output } = operations[op] as Operation<I, O>;
    return model.step(state, input, output) === undefined
      ? `${name(op)} is not legal in state ${format(state)}`
      : `${name(op)} must wait for operations that have to precede it`;
  };
  const evidence = { order, states, blocked: heads.map((op) => ({ operation: op, because: reasonFor(op) })) };
  if (circle !== undefined) {
    const [only] = circle;
    const message =
      circle.length === 1
        ? `${withProcess(only as number)} cannot be explained: it is not legal in any reachable state`
        : `ordering cycle: each of these must come before the next, and the last before the first: ${circle.slice(0, MAX_LISTED).map(withProcess).join(', ')}${circle.length > MAX_LISTED ? ', …' : ''}`;
    return { ...evidence, circle, message };
  }
  const where = states.map(({ partition, state }) =>
    partition === undefined ? format(state) : `${format(state)} at ${JSON.stringify(partition)}`,
  );
  const due = operations.filter((operation) => operation.return !== undefined).length;
  const placed = order.filter((op) => operations[op]?.return !== undefined).length;
  return {
    ...evidence,
    message: `no legal order respects program order: the longest covers ${placed} of ${due} completed operations and ends in state ${where.join(', ')}, which ${heads.map(withProcess).join(' or ')} cannot follow`,
  };
}
