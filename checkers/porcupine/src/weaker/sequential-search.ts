// The depth-first search behind `checkSequential`. There are no deadlines, so a dead end shows only when no process can
// continue. Moves are tried in real-time order, because most histories are nearly linearizable.

import type { Model, Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';
import { groupBy } from '../util/lists.ts';
import { type Configurations, makeConfigurations } from './configurations.ts';
import { findForced } from './forced.ts';
import { findIntervals } from './intervals.ts';
import { type ProgramOrder, programOrder } from './program-order.ts';
import { absorb, countTaken, movesOf, openOf, replayMoves, take } from './sequential-moves.ts';
import { makeSteps, type Steps } from './steps.ts';

export interface SequentialProblem<S> {
  /** By operation: the time of its return, or infinity if it was lost. */
  readonly returns: Float64Array;
  readonly program: ProgramOrder;
  readonly steps: Steps<S>;
  /** By operation: the bit that marks it as taken out of return order, or -1 if that cannot happen. */
  readonly bitOf: Int32Array;
  /** By operation and process: the number of that process's operations that must precede it. See `findForced`. */
  readonly before: readonly Int32Array[] | undefined;
  /** Operations whose forced order is already contradictory. */
  readonly circle: readonly number[] | undefined;
  /** The classes of lost operations. Enabled operations of one class are interchangeable, so a counter is enough. */
  readonly lost: readonly (readonly number[])[];
  /** Offsets of the parts of a configuration, which starts with the progress of each process. */
  readonly bitsAt: number;
  readonly statesAt: number;
  readonly lostAt: number;
  readonly stride: number;
}

export interface SearchResult<S> {
  /** `undefined` if the budget ran out. */
  readonly found: boolean | undefined;
  /** The order that was found, or one of the longest partial orders. */
  readonly order: readonly number[];
  /** The completed operations that are next in program order after `order`. */
  readonly heads: readonly number[];
  readonly stateOf: (partition: string | undefined) => S;
  readonly configurations: number;
}

/** The memory limit, in words of all configurations. Beyond it the verdict is `unknown`. */
const MAX_WORDS = 1 << 27;

const EXPLANATION_BUDGET = 1000;
/** Forced orderings are computed only if operations times processes is at most this. */
const MAX_CLOCKS = 2_000_000;

export function buildSequentialProblem<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): SequentialProblem<S> {
  const program = programOrder(operations);
  const steps = makeSteps(model, operations);
  const bitOf = new Int32Array(operations.length).fill(-1);
  let bits = 0;
  for (const ops of program.due) {
    ops.forEach((op, place) => {
      if ((program.needs[op] as number) < place) bitOf[op] = bits++;
    });
  }
  const optional = [...operations.keys()].filter((op) => operations[op]?.return === undefined && !steps.isReadOnly(op));
  const byClass = groupBy(optional, (op) => canonicalKey(operations[op]?.input));
  const intervals =
    program.isChain.every(Boolean) && operations.length * program.due.length <= MAX_CLOCKS
      ? findIntervals(operations, steps)
      : undefined;
  const forced = intervals && !intervals.impossible ? findForced(program, intervals.all) : undefined;
  const circle = intervals?.impossible ?? forced?.circle;
  const before = forced?.circle ? undefined : forced?.before;
  const returns = Float64Array.from(operations, (operation) => operation.return ?? Number.POSITIVE_INFINITY);
  const lost = [...byClass.values()];
  const bitsAt = program.due.length;
  const statesAt = bitsAt + Math.ceil(bits / 32);
  const lostAt = statesAt + steps.partitions;
  const stride = lostAt + lost.length;
  return { returns, before, circle, program, steps, bitOf, lost, bitsAt, statesAt, lostAt, stride };
}

export function searchSequential<S>(problem: SequentialProblem<S>, budget: number): SearchResult<S> {
  const { returns, program, stride } = problem;
  const set = makeConfigurations(stride, problem.lost.length);
  const current = new Int32Array(stride);
  const all = program.due.reduce((total, ops) => total + ops.length, 0);
  // By configuration: its parent, and the move from there.
  const parents: number[] = [];
  const by: number[] = [];
  const stack: number[] = []; // pairs of a configuration and an untried move
  let best = 0;
  let bestTaken = -1;
  let found = -1;
  // If a cycle already refutes the history, search briefly anyway, to have a partial order for the counterexample.
  const limit = Math.min(
    problem.circle ? Math.min(budget, EXPLANATION_BUDGET) : budget,
    Math.floor(MAX_WORDS / stride),
  );

  enter(-1, -1);
  while (found < 0 && stack.length > 0 && set.size < limit) {
    const move = stack.pop() as number;
    const from = stack.pop() as number;
    load(set, from, current);
    take(problem, current, move);
    enter(from, move);
  }
  const id = found < 0 ? best : found;
  load(set, id, current);
  return {
    found: found >= 0 ? true : stack.length > 0 && !problem.circle ? undefined : false,
    order: replayMoves(problem, path(parents, by, id)),
    heads: program.due.flatMap((_, process) => openOf(problem, current, process)),
    stateOf: (partition) => problem.steps.stateOf(partition, current, problem.statesAt),
    configurations: set.size,
  };

  function enter(parent: number, move: number): void {
    absorb(problem, current);
    const id = set.add(current);
    if (id < 0) return;
    parents.push(parent);
    by.push(move);
    const taken = countTaken(problem, current);
    if (taken > bestTaken) {
      best = id;
      bestTaken = taken;
    }
    if (taken === all) {
      found = id;
      return;
    }
    // The stack reverses this order: the earliest return is tried first, and lost operations last.
    for (const next of movesOf(problem, current).sort((a, b) => urgency(a) - urgency(b) || b - a)) stack.push(id, next);
  }

  function urgency(move: number): number {
    return move < 0 ? Number.NEGATIVE_INFINITY : -(returns[move] as number);
  }
}

function load({ words, stride }: Configurations, id: number, current: Int32Array): void {
  current.set(words.subarray(id * stride, (id + 1) * stride));
}

function path(parents: readonly number[], by: readonly number[], id: number): number[] {
  const moves: number[] = [];
  for (let at = id; (parents[at] as number) >= 0; at = parents[at] as number) moves.push(by[at] as number);
  return moves.reverse();
}
