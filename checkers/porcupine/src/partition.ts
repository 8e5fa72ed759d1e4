// Operations that never touch each other are checked apart (linearizability is local: Herlihy and Wing 1990).
import { groupBy } from './lists.ts';
import type { Linearization, Model, Operation } from './types.ts';

export interface Partition<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly partition?: string | undefined;
  readonly operations: readonly Operation<I, O>[];
  /** By operation: its index among the checked ones. Absent where that is its own. */
  readonly indices?: readonly number[] | undefined;
}

/** The smallest first: it is likely the cheapest. */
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

/** An order of the partition's operations, by their indices among the checked ones. */
export function linearizationOf<S, I, O>(
  { partition, indices }: Partition<S, I, O>,
  order: readonly number[],
): Linearization {
  return { partition, order: indices ? order.map((op) => indices[op] as number) : order };
}
