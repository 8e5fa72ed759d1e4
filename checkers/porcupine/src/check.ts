// The entry point. Splits the history into partitions, tries the fast paths on each, searches the remaining ones in
// round-robin order, and stops at the first that is not linearizable. Budgets count configurations and bytes rather
// than time, so a history gets the same verdict on every machine.

import { explain, explainDecision } from './explain/explain.ts';
import { linearizationOf, type Partition, partitioned } from './partition.ts';
import { type Meter, makeMeter } from './search/meter.ts';
import { buildProblem, type Problem, type ProblemOptions } from './search/problem.ts';
import { reconstructOrder } from './search/reconstruct.ts';
import { calledBy, relaxedSearch } from './search/relaxed.ts';
import { findSaturation } from './search/saturation.ts';
import { breadthFirst, depthFirst, type StateSearch } from './search/search.ts';
import { furthest } from './search/space.ts';
import { sweep } from './search/sweep.ts';
import type { CheckOptions, Counterexample, Linearization, Model, Operation, Result } from './types.ts';

const FIRST_TURN = 4096;
/** With many lost operations, depth-first search may use this many configurations per operation. */
const MAX_DEPTH_FIRST_PER_OP = 12;
/** Tracking hidden writes costs more than it saves on easy histories. */
const FIRST_ATTEMPT: ProblemOptions = { pruned: true, hiddenWrites: false };
/** Caps the relaxed search, so that part of the budget remains for the exact one. */
const MAX_RELAXED = 1_000_000;

/**
 * Checks whether a history is linearizable with respect to `model` (Herlihy and Wing 1990): whether each operation can
 * be assigned a point between its call and its return so that the model allows every output. An operation without a
 * `return` may take effect at any time after its call, or never.
 *
 * @throws TypeError if a time is not finite or an operation returns before its call.
 * @throws Error if the model's `step` contradicts its `readOnly` or `overwrites`.
 * @example
 * const result = checkOperations(register({ initial: 0 }), [
 *   { process: 0, input: { action: 'write', value: 1 }, call: 0, return: 10 },
 *   { process: 1, input: { action: 'read' }, output: 1, call: 4, return: 6 },
 * ]);
 * result.verdict; // 'valid'
 */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions = {},
): Result<S> {
  assertValidTimes(operations);
  const meter = makeMeter(options);
  const linearizations: Linearization[] = [];
  let open: Open<S, I, O>[] = partitioned(model, operations).map((part) => ({ part, turns: undefined }));
  // Round-robin, so that an easy violation in one partition does not wait for a hard search in another.
  do {
    const remaining: Open<S, I, O>[] = [];
    for (const entry of open) {
      let outcome = entry.turns === undefined ? tryFastPaths(entry.part, meter, options) : undefined;
      if (outcome === undefined) {
        entry.turns ??= searchInTurns(entry.part, meter, options);
        outcome = entry.turns.next().value;
      }
      if (typeof outcome === 'function') return invalid(outcome, meter.used());
      if (outcome === undefined) remaining.push(entry);
      else linearizations.push(linearizationOf(entry.part, outcome));
    }
    open = remaining;
  } while (open.length > 0 && meter.left() > 0);
  const configurations = meter.used();
  if (open.length === 0) return { verdict: 'valid', linearizations, configurations };
  const where = open[0]?.part.partition === undefined ? '' : ` in ${open.length} of its partitions`;
  return { verdict: 'unknown', reason: `${meter.reason()}${where}`, configurations };
}

/**
 * A linearization, or a function that builds the counterexample. Explaining can cost more than checking, so it is lazy.
 */
type Outcome<S> = readonly number[] | (() => Counterexample<S>);
type Turns<S> = Generator<undefined, Outcome<S>>;

interface Open<S, I, O> {
  readonly part: Partition<S, I, O>;
  turns: Turns<S> | undefined;
}

/** The sweep goes first: on a small partition it finishes sooner than `model.decide` can test its precondition. */
function tryFastPaths<S, I, O>(part: Partition<S, I, O>, meter: Meter, options: CheckOptions): Outcome<S> | undefined {
  const { model, operations } = part;
  const swept = sweep(model, operations, Math.min(depthFirstLimit(operations.length), meter.left()));
  if (swept !== undefined) {
    meter.spend(swept.configurations);
    return (
      swept.order ??
      (() => explain(part, exhaustiveSearch(buildProblem(model, operations, FIRST_ATTEMPT)), options.explain))
    );
  }
  const decision = model.decide?.(operations);
  return decision?.verdict === 'invalid'
    ? () => explainDecision(part, decision.core, options.explain)
    : decision?.order;
}

/**
 * Starts depth-first. Then, in turns of doubling length, runs the relaxed search, depth-first search again if
 * operations were lost, and finally breadth-first search.
 */
function* searchInTurns<S, I, O>(part: Partition<S, I, O>, meter: Meter, options: CheckOptions): Turns<S> {
  const { model, operations } = part;
  let problem = buildProblem(model, operations, FIRST_ATTEMPT);
  let search = depthFirst(problem);
  const outcomeOfSearch = (): Outcome<S> =>
    search.found >= 0 ? reconstructOrder(search) : () => explain(part, search, options.explain);
  const stuckAt = (level: number) => () => explainDecision(part, calledBy(problem, level), options.explain);
  const switchTo = (replacement: StateSearch<S, I, O>): void => {
    meter.release(search);
    search = replacement;
  };
  const saturation = findSaturation(problem);
  if (saturation !== undefined && saturation.stuck >= 0) return stuckAt(saturation.stuck);
  let isDepthFirst = problem.lost.length > 0;
  if ((isDepthFirst ? dive(search, meter) : meter.run(search, depthFirstLimit(operations.length))) !== undefined)
    return outcomeOfSearch();

  problem = buildProblem(model, operations, { pruned: true });
  // The new problem numbers its states differently, so the saturation is computed again.
  const laterSaturation =
    saturation !== undefined && furthest(search.space) < saturation.level ? findSaturation(problem) : undefined;
  let relaxed = laterSaturation && relaxedSearch(problem, laterSaturation);
  if (!isDepthFirst) switchTo(breadthFirst(problem));
  // Tracking hidden writes costs more per operation but leads to fewer dead ends.
  else if (problem.timeline.overwriters !== undefined) switchTo(depthFirst(problem));
  for (let turn = FIRST_TURN; ; turn *= 2) {
    yield;
    // The relaxed search can only refute, so it alternates with depth-first search, which finds linearizations quickly.
    if (relaxed !== undefined) {
      const outcome = meter.run(relaxed, turn);
      if (outcome === false) return stuckAt(furthest(relaxed.space));
      if (outcome === true || relaxed.space.size > MAX_RELAXED) {
        meter.release(relaxed);
        relaxed = undefined;
      } else if (!isDepthFirst) continue;
    }
    if (meter.run(search, turn) !== undefined) return outcomeOfSearch();
    if (isDepthFirst && search.space.size > MAX_DEPTH_FIRST_PER_OP * operations.length) {
      isDepthFirst = false;
      switchTo(breadthFirst(problem));
    }
  }
}

/** Continues depth-first as long as each slice of configurations reaches a later level than the previous one. */
function dive<S, I, O>(search: StateSearch<S, I, O>, meter: Meter): boolean | undefined {
  const { space } = search;
  const slice = search.problem.operations.length;
  for (let before = -1; ;) {
    const from = space.size;
    const outcome = meter.run(search, slice);
    if (outcome !== undefined || space.size === from) return outcome;
    const reached = furthest(space, from);
    if (reached <= before || space.size > depthFirstLimit(slice)) return undefined;
    before = reached;
  }
}

function invalid<S>(build: () => Counterexample<S>, configurations: number): Result<S> {
  let counterexample: Counterexample<S> | undefined;
  return {
    verdict: 'invalid',
    get counterexample() {
      counterexample ??= build();
      return counterexample;
    },
    configurations,
  };
}

/** Runs a search to its end, because the explanation needs the configurations that it visits. */
function exhaustiveSearch<S, I, O>(problem: Problem<S, I, O>): StateSearch<S, I, O> {
  const search = depthFirst(problem);
  search.run(Number.POSITIVE_INFINITY);
  return search;
}

/** Depth-first search usually succeeds within a few configurations per operation, or not at all. */
function depthFirstLimit(operations: number): number {
  return 8 * operations + 64;
}

/** Throws a TypeError if a time is not finite or an operation returns before its call. */
export function assertValidTimes(operations: readonly Operation[]): void {
  for (let index = 0; index < operations.length; index++) {
    const { call, return: returned } = operations[index] as Operation;
    if (!Number.isFinite(call))
      throw new TypeError(`operation ${index}: its call is ${call}, but must be a finite number`);
    if (returned !== undefined && !(returned >= call && returned < Number.POSITIVE_INFINITY)) {
      throw new TypeError(
        `operation ${index}: its return is ${returned}, but must be a finite number no earlier than its call (${call})`,
      );
    }
  }
}
