// The transition table of a whole history, indexed by operation, for searches without a timeline. All partitions share
// the state ids.

import { classify, makeTransitions, next } from '../search/transitions.ts';
import type { Model, Operation } from '../types.ts';
import { idOf } from '../util/lists.ts';

export interface Steps<S> {
  readonly partitions: number;
  /** By operation: the id of its partition. */
  readonly partitionOf: Int32Array;
  /** By operation: the id of its class. */
  readonly classOf: readonly number[];
  isReadOnly(op: number): boolean;
  /** The state after `op`, or -1 if `op` is not legal. State 0 is the initial state. */
  next(state: number, op: number): number;
  /** The state of a partition, given that `words` holds one state per partition from `at` on. */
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
