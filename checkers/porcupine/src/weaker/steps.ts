// The transitions of a whole history by operation, for searches that have no timeline: states are the same over all partitions.
import { idOf } from '../lists.ts';
import { classify, makeTransitions, next } from '../transitions.ts';
import type { Model, Operation } from '../types.ts';

export interface Steps<S> {
  readonly partitions: number;
  /** By operation. */
  readonly partitionOf: Int32Array;
  /** By operation: a number for its input and output. */
  readonly classOf: readonly number[];
  isReadOnly(op: number): boolean;
  /** The state after `op`, -1 where it is not possible. State 0 is the first. */
  next(state: number, op: number): number;
  /** The state of a partition, where `words` holds one for each from `at` on. */
  stateOf(partition: string | undefined, words: Int32Array, at: number): S;
}

export function makeSteps<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): Steps<S> {
  const partitionIds = new Map<string | undefined, number>();
  const partitionOf = Int32Array.from(operations, ({ input }) => idOf(partitionIds, model.partition?.(input)));
  const transitions = makeTransitions(model);
  const classOf = classify(transitions, operations);
  return {
    partitions: partitionIds.size,
    partitionOf,
    classOf,
    isReadOnly: (op) => transitions.classes[classOf[op] as number]?.readOnly === true,
    next: (state, op) => next(transitions, state, classOf[op] as number),
    stateOf(partition, words, at) {
      const id = partitionIds.get(partition);
      return transitions.states[id === undefined ? 0 : (words[at + id] as number)] as S;
    },
  };
}
