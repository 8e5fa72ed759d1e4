// The top of the stack is the last element of the state. If values repeat, the search has to try every order of
// concurrent pushes.
import { decideCollection } from '../decide-collection/collection.ts';
import { lastInFirstOut } from '../decide-collection/stack.ts';
import { defineModel } from '../model.ts';
import { sameJson } from '../util/key.ts';

/** An operation of `stack`. */
export type StackInput<V> = { readonly action: 'push'; readonly value: V } | { readonly action: 'pop' };

/** A LIFO stack. A `pop` returns the top value, or null if the stack is empty, so values must not be null. */
export function stack<V>() {
  return defineModel<readonly V[], StackInput<V>, V | null>({
    name: 'stack',
    init: [],
    step(state, input, output) {
      if (input.action === 'push') return [...state, input.value];
      if (output === undefined) return state.slice(0, -1);
      if (output === null || state.length === 0) return output === null && state.length === 0 ? state : undefined;
      return sameJson(state[state.length - 1], output) ? state.slice(0, -1) : undefined;
    },
    readOnly: (input, output) => input.action === 'pop' && output === null,
    decide: (operations) => decideCollection(operations, lastInFirstOut),
    replay(inputs) {
      const values: V[] = [];
      for (const input of inputs) {
        if (input.action === 'push') values.push(input.value);
        else values.pop();
      }
      return values;
    },
  });
}
