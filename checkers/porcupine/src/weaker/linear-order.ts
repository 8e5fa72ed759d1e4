// Finds one linearization of a whole history, without building a counterexample. The checks of weaker models call this
// repeatedly and need only the verdict.

import { makeSchedule } from '../decide/schedule.ts';
import { linearizationOf, partitioned } from '../partition.ts';
import { buildProblem } from '../search/problem.ts';
import { findOrder } from '../search/search.ts';
import type { Model, Operation } from '../types.ts';

export interface LinearOrder {
  /** `false` if no linearization exists, and `undefined` if the budget ran out. */
  readonly order: readonly number[] | false | undefined;
  readonly configurations: number;
}

/**
 * Merges the linearizations of all partitions into one order.
 *
 * @param limit The total number of configurations. With 0, only a brief depth-first search is tried.
 */
export function findLinearOrder<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  limit: number,
): LinearOrder {
  const calls = operations.map(({ call }) => call);
  const schedule = makeSchedule();
  let configurations = 0;
  let isOpen = false;
  for (const part of partitioned(model, operations)) {
    const decision = model.decide?.(part.operations);
    const found = decision
      ? { order: decision.verdict === 'valid' && decision.order, configurations: 0 }
      : findOrder(buildProblem(model, part.operations, { pruned: true }), limit - configurations);
    configurations += found.configurations;
    if (found.order === false) return { order: false, configurations };
    if (found.order === undefined) isOpen = true;
    else schedule.putInOrder(linearizationOf(part, found.order).order, calls);
  }
  return { order: isOpen ? undefined : schedule.order(), configurations };
}
