// The entry point: splits the history by partition, asks the model to decide by itself, lets every partition that it does not
// decide be searched for a while in turn, and stops at the first that has no order. Budgets count
// configurations and bytes, not time, so the same history always gets the same answer, on a slow machine too.

import { explain, explainDecision } from './explain.ts';
import { freedomOf } from './freedom.ts';
import { type Meter, makeMeter } from './meter.ts';
import { linearizationOf, type Partition, partitioned } from './partition.ts';
import { type PoseOptions, type Problem, pose } from './problem.ts';
import { calledBy, relaxedSearch } from './relaxed.ts';
import { retrace } from './retrace.ts';
import { breadthFirst, depthFirst, type Search } from './search.ts';
import { furthest } from './space.ts';
import { sweep } from './sweep.ts';
import type { CheckOptions, Counterexample, Linearization, Model, Operation, Result } from './types.ts';

const FIRST_TURN = 4096;
/** With many lost operations, so many configurations for each operation are worth a try. */
const MOST_PATIENT = 12;
/** To take things unnoticed costs more at first than it saves. */
const AT_FIRST: PoseOptions = { pruned: true, unnoticed: false };
/** So that something is left of the budget to be careful with. */
const MOST_RELAXED = 1_000_000;

/**
 * Decides whether the operations are linearizable: whether each can be given one moment between its call and its
 * return (for a lost one: any time after its call, or never) such that `model` allows what they returned.
 *
 * Throws a TypeError for an operation whose times are not finite or run backwards, and an Error for a model that
 * contradicts itself.
 */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions = {},
): Result<S> {
  expectTimed(operations);
  const meter = makeMeter(options);
  const linearizations: Linearization[] = [];
  let open: Open<S, I, O>[] = partitioned(model, operations).map((part) => ({ part, turns: undefined }));
  // They take turns, so that a partition that is easily convicted does not wait for a hard one.
  do {
    const still: Open<S, I, O>[] = [];
    for (const one of open) {
      let outcome = one.turns === undefined ? atOnce(one.part, meter, options) : undefined;
      if (outcome === undefined) {
        one.turns ??= inTurns(one.part, meter, options);
        outcome = one.turns.next().value;
      }
      if (typeof outcome === 'function') return invalid(outcome, meter.used());
      if (outcome === undefined) still.push(one);
      else linearizations.push(linearizationOf(one.part, outcome));
    }
    open = still;
  } while (open.length > 0 && meter.left() > 0);
  const configurations = meter.used();
  if (open.length === 0) return { verdict: 'valid', linearizations, configurations };
  const where = open[0]?.part.partition === undefined ? '' : ` in ${open.length} of its partitions`;
  return { verdict: 'unknown', reason: `${meter.reason()}${where}`, configurations };
}

/** An order, or how to tell why there is none: to explain may take longer than to convict, so it waits until somebody asks. */
type Outcome<S> = readonly number[] | (() => Counterexample<S>);
type Turns<S> = Generator<undefined, Outcome<S>>;

interface Open<S, I, O> {
  readonly part: Partition<S, I, O>;
  turns: Turns<S> | undefined;
}

/** Few operations are swept sooner than it is found out whether the model can decide. */
function atOnce<S, I, O>(part: Partition<S, I, O>, meter: Meter, options: CheckOptions): Outcome<S> | undefined {
  const { model, operations } = part;
  const swept = sweep(model, operations, Math.min(mostDeep(operations.length), meter.left()));
  if (swept !== undefined) {
    meter.spend(swept.configurations);
    return swept.order ?? (() => explain(part, exhausted(pose(model, operations, AT_FIRST)), options.explain));
  }
  const decision = model.decide?.(operations);
  return decision?.verdict === 'invalid'
    ? () => explainDecision(part, decision.core, options.explain)
    : decision?.order;
}

/** Depth first at once; then, in turns that double, the relaxed search, depth first again where much is lost, and breadth first. */
function* inTurns<S, I, O>(part: Partition<S, I, O>, meter: Meter, options: CheckOptions): Turns<S> {
  const { model, operations } = part;
  let problem = pose(model, operations, AT_FIRST);
  let search = depthFirst(problem);
  const ended = (): Outcome<S> => (search.found >= 0 ? retrace(search) : () => explain(part, search, options.explain));
  const stuckAt = (level: number) => () => explainDecision(part, calledBy(problem, level), options.explain);
  const goOnWith = (another: Search<S, I, O>): void => {
    meter.release(search);
    search = another;
  };
  const freedom = freedomOf(problem);
  if (freedom !== undefined && freedom.stuck >= 0) return stuckAt(freedom.stuck);
  let isDeep = problem.lost.length > 0;
  if ((isDeep ? dive(search, meter) : meter.run(search, mostDeep(operations.length))) !== undefined) return ended();

  problem = pose(model, operations, { pruned: true });
  // States have other numbers in this problem.
  const toCome = freedom !== undefined && furthest(search.space) < freedom.level ? freedomOf(problem) : undefined;
  let relaxed = toCome && relaxedSearch(problem, toCome);
  if (!isDeep) goOnWith(breadthFirst(problem));
  // To take things unnoticed costs more for each operation, and leads to fewer dead ends.
  else if (problem.timeline.overwriters !== undefined) goOnWith(depthFirst(problem));
  for (let turn = FIRST_TURN; ; turn *= 2) {
    yield;
    // The relaxed one can only convict, and so has its turns beside the one that finds an order quickly where there is one.
    if (relaxed !== undefined) {
      const outcome = meter.run(relaxed, turn);
      if (outcome === false) return stuckAt(furthest(relaxed.space));
      if (outcome === true || relaxed.space.size > MOST_RELAXED) {
        meter.release(relaxed);
        relaxed = undefined;
      } else if (!isDeep) continue;
    }
    if (meter.run(search, turn) !== undefined) return ended();
    if (isDeep && search.space.size > MOST_PATIENT * operations.length) {
      isDeep = false;
      goOnWith(breadthFirst(problem));
    }
  }
}

/** Goes on depth first as long as each slice of configurations comes further in time than those before. */
function dive<S, I, O>(search: Search<S, I, O>, meter: Meter): boolean | undefined {
  const { space } = search;
  const slice = search.problem.operations.length;
  for (let before = -1; ; ) {
    const from = space.size;
    const outcome = meter.run(search, slice);
    if (outcome !== undefined || space.size === from) return outcome;
    const reached = furthest(space, from);
    if (reached <= before || space.size > mostDeep(slice)) return undefined;
    before = reached;
  }
}

function invalid<S>(tell: () => Counterexample<S>, configurations: number): Result<S> {
  let told: Counterexample<S> | undefined;
  return {
    verdict: 'invalid',
    get counterexample() {
      told ??= tell();
      return told;
    },
    configurations,
  };
}

/** The search that finds nothing, for it tells why. */
function exhausted<S, I, O>(problem: Problem<S, I, O>): Search<S, I, O> {
  const search = depthFirst(problem);
  search.run(Number.POSITIVE_INFINITY);
  return search;
}

/** Depth first, an order is found within a few configurations for each operation, or not at all. */
function mostDeep(operations: number): number {
  return 8 * operations + 64;
}

/** Throws a TypeError for an operation whose times are not finite or run backwards. */
export function expectTimed(operations: readonly Operation[]): void {
  for (let index = 0; index < operations.length; index++) {
    const { call, return: returned } = operations[index] as Operation;
    if (!Number.isFinite(call)) throw new TypeError(`operation ${index}: its call is ${call}, not a finite number`);
    if (returned !== undefined && !(returned >= call && returned < Number.POSITIVE_INFINITY)) {
      throw new TypeError(
        `operation ${index}: its return is ${returned}, not a finite number from its call (${call}) on`,
      );
    }
  }
}
