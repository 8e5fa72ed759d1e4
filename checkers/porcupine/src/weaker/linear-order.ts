// One linearization of a whole history, or word that there is none, without evidence for the latter: the weaker conditions ask
// this often, and only for the answer.

import { makeSchedule } from '../decide/schedule.ts';
import { linearizationOf, partitioned } from '../partition.ts';
import { pose } from '../problem.ts';
import { findOrder } from '../search.ts';
import type { Model, Operation } from '../types.ts';

export interface LinearOrder {
  /** `false`: there is none. `undefined`: it was not found out. */
  readonly order: readonly number[] | false | undefined;
  readonly configurations: number;
}

/**
 * Over all partitions, merged into one order.
 *
 * @param most configurations to look at in all. Depth-first alone is tried where this is 0.
 */
export function findLinearOrder<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  most: number,
): LinearOrder {
  const calls = operations.map(({ call }) => call);
  const schedule = makeSchedule();
  let configurations = 0;
  let isOpen = false;
  for (const part of partitioned(model, operations)) {
    const decision = model.decide?.(part.operations);
    const found = decision
      ? { order: decision.verdict === 'valid' && decision.order, configurations: 0 }
      : findOrder(pose(model, part.operations, { pruned: true }), most - configurations);
    configurations += found.configurations;
    if (found.order === false) return { order: false, configurations };
    if (found.order === undefined) isOpen = true;
    else schedule.putInOrder(linearizationOf(part, found.order).order, calls);
  }
  return { order: isOpen ? undefined : schedule.order(), configurations };
}
