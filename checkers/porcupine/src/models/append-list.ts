import { decideAppendList } from '../decide-log/log.ts';
import { defineModel } from '../model.ts';
import { canonicalKey, sameJson } from '../util/key.ts';

/** An operation of `appendList`. */
export type AppendListInput<V> = { readonly action: 'append'; readonly value: V } | { readonly action: 'read' };

/**
 * A list that is appended to and read as a whole. A read returns the list. An append may return the index of its value.
 * `initial` is the initial list (default: empty).
 */
export function appendList<V>(options: { readonly initial?: readonly V[] | undefined } = {}) {
  const initial = options.initial ?? [];
  return defineModel<readonly V[], AppendListInput<V>, readonly V[] | number>({
    name: 'append-list',
    init: initial,
    step(state, input, output) {
      if (input.action === 'append') {
        return output === undefined || output === state.length ? [...state, input.value] : undefined;
      }
      if (output === undefined) return state;
      return Array.isArray(output) && output.length === state.length && isPrefix(state, output) ? state : undefined;
    },
    readOnly: (input) => input.action === 'read',
    decide: (operations) => decideAppendList(initial, operations),
    replay: (inputs) => [...initial, ...inputs.flatMap((input) => (input.action === 'append' ? [input.value] : []))],
    growth: {
      leadsTo: (state, _, output) => output === undefined || (Array.isArray(output) && isPrefix(state, output)),
      shrinks: () => false,
    },
    restrict(operations) {
      const counts = new Map<string, number>();
      const count = (value: V): void =>
        void counts.set(canonicalKey(value), (counts.get(canonicalKey(value)) ?? 0) + 1);
      for (const value of initial) count(value);
      for (const { input } of operations) if (input.action === 'append') count(input.value);
      // By unique element: its index in a read, which equals the length of the list when it was appended.
      const positions = new Map<string, number>();
      for (const { input, output, return: returned } of operations) {
        if (input.action !== 'read' || returned === undefined || !Array.isArray(output)) continue;
        output.forEach((value: V, index) => {
          const key = canonicalKey(value);
          if (counts.get(key) === 1 && !positions.has(key)) positions.set(key, index);
        });
      }
      return (state, input) => {
        const position = input.action === 'append' ? positions.get(canonicalKey(input.value)) : undefined;
        return position === undefined || position === state.length;
      };
    },
  });
}

function isPrefix<V>(short: readonly V[], long: readonly V[]): boolean {
  return short.length <= long.length && short.every((value, i) => sameJson(value, long[i]));
}
