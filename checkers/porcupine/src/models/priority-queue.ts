// The state is sorted, so equal contents have equal keys regardless of the order of insertion.
import { decideCollection } from '../decide-collection/collection.ts';
import { isSmaller, smallestFirst } from '../decide-collection/priority-queue.ts';
import { defineModel } from '../model.ts';

/** An operation of `priorityQueue`. */
export type PriorityQueueInput<V extends number | string> =
  | { readonly action: 'insert'; readonly value: V }
  | { readonly action: 'extract' };

/**
 * A min-priority queue. An `extract` returns the smallest value, or null if the queue is empty. Numbers are ordered by
 * value, strings by code units, and numbers before strings.
 */
export function priorityQueue<V extends number | string>() {
  return defineModel<readonly V[], PriorityQueueInput<V>, V | null>({
    name: 'priority-queue',
    init: [],
    step(state, input, output) {
      if (input.action === 'insert') {
        const at = state.findIndex((value) => isSmaller(input.value, value));
        return at < 0 ? [...state, input.value] : state.toSpliced(at, 0, input.value);
      }
      if (output === undefined) return state.slice(1);
      if (output === null || state.length === 0) return output === null && state.length === 0 ? state : undefined;
      return state[0] === output ? state.slice(1) : undefined;
    },
    readOnly: (input, output) => input.action === 'extract' && output === null,
    decide: (operations) => decideCollection(operations, smallestFirst(operations)),
  });
}
