// First in, first out, so the order in which values left tells much about the order in which they came, and this model
// looks ahead at it: else every order of concurrent enqueues would have to be tried. A lost dequeue may have taken the
// head, whatever it was: nobody saw it.
import { decideCollection } from '../decide-collection/collection.ts';
import { firstInFirstOut } from '../decide-collection/queue.ts';
import { canonicalKey, sameJson } from '../key.ts';
import { groupBy } from '../lists.ts';
import { defineModel } from '../model.ts';
import type { Operation } from '../types.ts';

export type QueueInput<V> = { readonly action: 'enqueue'; readonly value: V } | { readonly action: 'dequeue' };

/** Outputs: a dequeue's is the value, null if the queue was empty, `undefined` if it was not seen. So null is no value. */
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
        // Whatever is ahead must leave before: not so if it never left, or only after this had left.
        return own === undefined || state.every((value) => own >= (exits.get(canonicalKey(value))?.call ?? own));
      };
    },
    readOnly: (input, output) => input.action === 'dequeue' && output === null,
    decide: (operations) => decideCollection(operations, firstInFirstOut),
  });
}

/** For values that were enqueued once: the one dequeue that returned it; one that is never called, if certainly none did. */
function exitsOf<V>(operations: readonly Operation<QueueInput<V>, V | null>[]) {
  const values = operations.flatMap(({ input }) => (input.action === 'enqueue' ? [input.value] : []));
  const dequeues = operations.filter(({ input }) => input.action === 'dequeue');
  const seen = dequeues.filter((one) => one.return !== undefined && one.output !== undefined);
  const byOutput = groupBy(seen, ({ output }) => output !== null && canonicalKey(output));
  const never = seen.length === dequeues.length ? { call: Number.POSITIVE_INFINITY } : undefined;
  const exits = new Map<string, Pick<Operation, 'call' | 'return'> | undefined>();
  for (const [key, same] of groupBy(values, canonicalKey)) {
    const [exit = never, another] = byOutput.get(key) ?? [];
    if (same.length === 1 && another === undefined) exits.set(key, exit);
  }
  return exits;
}
