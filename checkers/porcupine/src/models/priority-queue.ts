// The state is sorted, so equal contents have equal keys regardless of the order of insertion.
import { decideCollection } from '../decide-collection/collection.ts';
import { isSmaller, smallestFirst } from '../decide-collection/priority-queue.ts';
import { defineModel } from '../model.ts';

/** An operation of `priorityQueue`. */
export type PriorityQueueInput<V extends number | string> =
  { readonly action: 'insert'; readonly value: V } | { readonly action: 'extract' };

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
    replay: remainingAfter,
  });
}

/** From the smallest value up, each is removed by the first extract after its insert that no smaller value has used. */
function remainingAfter<V extends number | string>(inputs: readonly PriorityQueueInput<V>[]): V[] {
  // Each position points towards the next unused extract, which points to itself. So does the end.
  const next = [...inputs.map(({ action }, at) => (action === 'extract' ? at : at + 1)), inputs.length];
  const inserts = inputs.flatMap((input, at) => (input.action === 'insert' ? [{ value: input.value, at }] : []));
  inserts.sort((a, b) => Number(isSmaller(b.value, a.value)) - Number(isSmaller(a.value, b.value)));
  const remaining: V[] = [];
  for (let { value, at } of inserts) {
    for (; next[at] !== at; at = next[at] as number) next[at] = next[next[at] as number] as number;
    if (at === inputs.length) remaining.push(value);
    else next[at] = at + 1;
  }
  return remaining;
}
