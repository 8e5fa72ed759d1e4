// Splits a history into independent partitions. This is sound because linearizability is local (Herlihy and Wing 1990).

import type { Linearization, Model, Operation } from './types.ts';
import { groupBy } from './util/lists.ts';

export interface Partition<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly partition?: string | undefined;
  readonly operations: readonly Operation<I, O>[];
  /** By operation: its index in the whole history. Absent if the partition is the whole history. */
  readonly indices?: readonly number[] | undefined;
}

/** Returns the partitions from smallest to largest, because the smallest is likely the cheapest to check. */
export function partitioned<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): Partition<S, I, O>[] {
  if (operations.length === 0) return [];
  if (model.partition === undefined) return [{ model, operations }];
  const at = (index: number) => operations[index] as Operation<I, O>;
  return [...groupBy(operations.keys(), (index) => model.partition?.(at(index).input))]
    .map(([partition, indices]) => ({ model, partition, indices, operations: indices.map(at) }))
    .sort((a, b) => a.indices.length - b.indices.length);
}

/** Translates an order of the partition's operations to indices into the whole history. */
export function linearizationOf<S, I, O>(
  { partition, indices }: Partition<S, I, O>,
  order: readonly number[],
): Linearization {
  return { partition, order: indices ? order.map((op) => indices[op] as number) : order };
}
