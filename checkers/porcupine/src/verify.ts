// Verifies a `valid` verdict by replaying it against the model in linear time. It shares no code with the search.
import type { Linearization, Model, Operation } from './types.ts';

/**
 * Verifies `Valid.linearizations`: every completed operation appears exactly once, in its own partition; every step is
 * legal; and real-time order is respected.
 *
 * @returns `undefined` if the linearizations are correct, otherwise a description of the problem.
 */
export function verifyLinearization<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  linearizations: readonly Linearization[],
): string | undefined {
  const placed = new Uint8Array(operations.length);
  const partitions = new Set<string | undefined>();
  for (const { partition, order } of linearizations) {
    if (partitions.has(partition)) return `partition ${partition} has two linearizations`;
    partitions.add(partition);
    const problem = replay(model, operations, partition, order, placed);
    if (problem !== undefined) return problem;
  }
  const missing = operations.findIndex((operation, index) => operation.return !== undefined && !placed[index]);
  return missing < 0 ? undefined : `operation ${missing} returned but is not in any linearization`;
}

function replay<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  partition: string | undefined,
  order: readonly number[],
  placed: Uint8Array,
): string | undefined {
  let state = model.init;
  let latestCall = Number.NEGATIVE_INFINITY;
  for (const index of order) {
    const operation = operations[index];
    if (operation === undefined) return `there is no operation ${index}`;
    if (placed[index]) return `operation ${index} is linearized twice`;
    placed[index] = 1;
    const { input, call, return: returned } = operation;
    if (model.partition?.(input) !== partition) return `operation ${index} does not belong to partition ${partition}`;
    if (returned !== undefined && returned < latestCall) {
      return `operation ${index} is placed after an operation that was called after it returned`;
    }
    latestCall = Math.max(latestCall, call);
    const output = returned === undefined ? model.supposeLost?.(input) : operation.output;
    const after = model.step(state, input, output);
    if (after === undefined) return `operation ${index} is not legal at its position`;
    state = after;
  }
  return undefined;
}
