// Answers the query behind core minimization: is the history linearizable if all but the given operations are forgotten
// (see `Counterexample.core`)? It first tries a relaxation in which each forgotten operation may take effect any number
// of times. That needs no counters, and most violations survive it.

import { buildProblem, type LostClass, type Problem } from '../search/problem.ts';
import { reconstructOrder } from '../search/reconstruct.ts';
import { breadthFirst, depthFirst, type StateSearch } from '../search/search.ts';
import type { Model, Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';
import { getOrCreate, groupBy } from '../util/lists.ts';
import { collapseOutgrown } from './outgrown.ts';

export interface Forgetting {
  /** Returns `undefined` if the budget ran out. */
  hasOrder(known: readonly number[]): boolean | undefined;
  /** Configurations visited so far. */
  used(): number;
}

/** Above this many operations, first try only the forgotten ones that share a value with a known one. */
const LARGE_HISTORY = 2_000;
/** Up to this many combinations of forgotten operations, count exactly from the start. */
const MAX_COMBINATIONS = 256;

/**
 * @param operations One partition.
 * @param budget Configurations per query.
 */
export function makeForgetting<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  budget: number,
): Forgetting {
  let used = 0;
  // The earliest call is no later than any return, so no operation precedes a forgotten one.
  const early = operations.reduce((least, { call }) => Math.min(least, call), Number.POSITIVE_INFINITY);
  const forgotten = operations.map(({ process, input }): Operation<I, O> | undefined =>
    model.readOnly?.(input, model.supposeLost?.(input)) ? undefined : { process, input, call: early },
  );
  const byPrimitive = operations.length > LARGE_HISTORY ? indexByPrimitive(forgotten) : undefined;

  return {
    used: () => used,
    hasOrder(known) {
      if (byPrimitive !== undefined) {
        // A linearization that uses only some of the forgotten operations is still a linearization.
        const related = new Set(known);
        for (const op of known) {
          const { input, output } = operations[op] as Operation<I, O>;
          for (const word of primitivesOf([input, output]))
            for (const other of byPrimitive.get(word) ?? []) related.add(other);
        }
        for (let op = 0; op < operations.length && related.size < LARGE_HISTORY; op += 97) related.add(op);
        if (answer(known, related) === true) return true;
      }
      return answer(known, forgotten.keys());
    },
  };

  function answer(known: readonly number[], among: Iterable<number>): boolean | undefined {
    const isKnown = new Set(known);
    const given = known.map((op) => operations[op] as Operation<I, O>);
    for (const op of among) if (forgotten[op] && !isKnown.has(op)) given.push(forgotten[op]);
    const decision = model.decide?.(given);
    if (decision) return decision.verdict === 'valid';
    const problem = buildProblem(collapseOutgrown(model, given), given, { pruned: true });
    // Count all classes if there are few combinations, or (below) if the relaxation creates states without bound.
    const all = new Set(problem.lost.map(({ classId }) => classId));
    const combinations = problem.lost.reduce((product, { ops }) => product * (ops.length + 1), 1);
    let counted = combinations <= MAX_COMBINATIONS ? all : new Set<number>();
    for (;;) {
      const isRelaxed = counted.size < all.size;
      const relaxed = breadthFirst(unlimited(problem, known.length, counted));
      const outcome = run(relaxed, isRelaxed ? Math.min(budget, 1000 + 40 * known.length) : budget);
      if (outcome === false || !isRelaxed) return outcome;
      if (outcome === undefined) {
        const found = run(depthFirst(problem), 4 * known.length + 64);
        if (found !== undefined) return found;
        counted = all;
        continue;
      }
      const before = counted.size;
      for (const classId of overusedClasses(relaxed, problem, known.length)) counted.add(classId);
      if (counted.size === before) return true;
    }
  }

  function run(search: StateSearch<S, I, O>, limit: number): boolean | undefined {
    const outcome = search.run(limit);
    used += search.space.size;
    return outcome;
  }
}

/**
 * Relaxes the problem: each class that has a forgotten operation (index `known` or above) is unlimited, unless it is in
 * `counted`.
 */
function unlimited<S, I, O>(problem: Problem<S, I, O>, known: number, counted: ReadonlySet<number>): Problem<S, I, O> {
  // A counter without a mask reads as 0, and a counter without a guard is not compared.
  const word = problem.guards.length;
  const lost = problem.lost.map(
    (lostClass): LostClass =>
      lostClass.ops.some((op) => op >= known) && !counted.has(lostClass.classId)
        ? { ...lostClass, word, shift: 0, mask: 0 }
        : lostClass,
  );
  return { ...problem, lost, guards: Int32Array.from([...problem.guards, 0]) };
}

/** The classes that the relaxed linearization used more often than they are available. */
function overusedClasses<S, I, O>(relaxed: StateSearch<S, I, O>, exact: Problem<S, I, O>, known: number): number[] {
  const lost = reconstructOrder(relaxed).filter((op) => exact.timeline.returnLevel[op] === -1);
  const uses = groupBy(lost, (op) => exact.classOf[op]);
  return exact.lost.flatMap(({ classId, ops }) => {
    const available = ops.some((op) => op >= known) ? ops.filter((op) => op >= known).length : ops.length;
    return (uses.get(classId)?.length ?? 0) > available ? [classId] : [];
  });
}

/** Indexes operations by the primitive values in their input, except for very common values. */
function indexByPrimitive<I, O>(operations: readonly (Operation<I, O> | undefined)[]): Map<string, number[]> {
  const byPrimitive = new Map<string, number[]>();
  operations.forEach((operation, op) => {
    for (const word of primitivesOf(operation?.input)) getOrCreate(byPrimitive, word, () => []).push(op);
  });
  for (const [word, ops] of byPrimitive) if (ops.length > LARGE_HISTORY / 4) byPrimitive.delete(word);
  return byPrimitive;
}

/** The keys of all primitive values nested in `value`. */
function primitivesOf(value: unknown): string[] {
  if (value === undefined) return [];
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(primitivesOf)
    : [canonicalKey(value)];
}
