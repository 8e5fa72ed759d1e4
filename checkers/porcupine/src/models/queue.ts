// The dequeue order constrains the enqueue order, so the model looks ahead at it instead of trying every order of
// concurrent enqueues. A lost dequeue may have removed whichever value was at the head.
import { decideCollection } from '../decide-collection/collection.ts';
import { firstInFirstOut } from '../decide-collection/queue.ts';
import { defineModel } from '../model.ts';
import type { Operation } from '../types.ts';
import { canonicalKey, sameJson } from '../util/key.ts';
import { groupBy } from '../util/lists.ts';

/** An operation of `queue`. */
export type QueueInput<V> = { readonly action: 'enqueue'; readonly value: V } | { readonly action: 'dequeue' };

/** A FIFO queue. A `dequeue` returns the oldest value, or null if the queue is empty, so values must not be null. */
export function queue<V>() {
  return defineModel<readonly V[], QueueInput<V>, V | null>({
    name: 'queue',
    init: [],
    step(state, input, output) {
      if (input.action === 'enqueue') return [...state, input.value];
      if (output === undefined) return state.slice(1);
      if (output === null || state.length === 0) return output === null && state.length === 0 ? state : undefined;
      return sameJson(state[0], output) ? state.slice(1) : undefined;
    },
    restrict(operations) {
      const exits = exitsOf(operations);
      return (state, input) => {
        const own = input.action === 'enqueue' ? exits.get(canonicalKey(input.value))?.return : undefined;
        // Every value ahead must be dequeued first. That fails if it is never dequeued, or only after this one.
        return own === undefined || state.every((value) => own >= (exits.get(canonicalKey(value))?.call ?? own));
      };
    },
    readOnly: (input, output) => input.action === 'dequeue' && output === null,
    decide: (operations) => decideCollection(operations, firstInFirstOut),
    replay(inputs) {
      const values: V[] = [];
      let head = 0;
      for (const input of inputs) {
        if (input.action === 'enqueue') values.push(input.value);
        else if (head < values.length) head++;
      }
      return values.slice(head);
    },
  });
}

/** For each value that is enqueued once: its only dequeue, or one at infinity if it was certainly never dequeued. */
function exitsOf<V>(operations: readonly Operation<QueueInput<V>, V | null>[]) {
  const values = operations.flatMap(({ input }) => (input.action === 'enqueue' ? [input.value] : []));
  const dequeues = operations.filter(({ input }) => input.action === 'dequeue');
  const seen = dequeues.filter((operation) => operation.return !== undefined && operation.output !== undefined);
  const byOutput = groupBy(seen, ({ output }) => output !== null && canonicalKey(output));
  const never = seen.length === dequeues.length ? { call: Number.POSITIVE_INFINITY } : undefined;
  const exits = new Map<string, Pick<Operation, 'call' | 'return'> | undefined>();
  for (const [key, same] of groupBy(values, canonicalKey)) {
    const [exit = never, duplicate] = byOutput.get(key) ?? [];
    if (same.length === 1 && duplicate === undefined) exits.set(key, exit);
  }
  return exits;
}
