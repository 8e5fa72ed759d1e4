// The model of Porcupine's kv histories. Appends of unique strings produce a different state for each order, so the
// model looks ahead: later reads show where each append went.
import { defineModel } from '../model.ts';
import { isPrefixOf, placesOfUnique } from './places.ts';

/** An operation of `keyValue`. */
export type KeyValueInput =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'put'; readonly key: string; readonly value: string }
  | { readonly action: 'append'; readonly key: string; readonly value: string };

/**
 * A map from keys to strings, with one partition per key. A `get` returns the string (initially `''`). `put` and
 * `append` have no output.
 */
export function keyValue() {
  return defineModel<string, KeyValueInput, string>({
    name: 'key-value',
    init: '',
    step(state, input, output) {
      if (input.action === 'put') return input.value;
      if (input.action === 'append') return state + input.value;
      return output === undefined || output === state ? state : undefined;
    },
    readOnly: (input) => input.action === 'get',
    overwrites: (input) => input.action === 'put',
    key: (state) => state,
    classKey(input, output) {
      if (input.action === 'get') return output ?? 0;
      if (output !== undefined) return undefined;
      if (input.action === 'put') return `!${input.value}`;
      // Escape only when necessary: values are nearly all distinct, and prefixing each would dominate the cost.
      return input.value[0] === '!' || input.value[0] === '+' ? `+${input.value}` : input.value;
    },
    partition: (input) => input.key,
    growth: {
      leadsTo: (state, _, output) => output === undefined || isPrefixOf(state, output),
      shrinks: (input) => input.action === 'put',
      outgrown: '\u0000',
    },
    restrict(operations) {
      const written: string[] = [];
      const seen: string[] = [];
      let hasPut = false;
      for (const { input, output, return: returned } of operations) {
        if (input.action === 'put') hasPut = true;
        if (input.action !== 'get') written.push(input.value);
        else if (returned !== undefined && output !== undefined) seen.push(output);
      }
      const positions = placesOfUnique(written, seen);
      if (positions === undefined) return undefined;
      return (state, input) => {
        if (input.action === 'get') return true;
        const write = positions.written.get(input.value);
        if (write === undefined || write.times > 1) return true;
        const { before } = write;
        if (before === undefined) {
          // No read contains this value. Without a put it would remain in the state and make the longest read
          // impossible.
          return hasPut || state.length >= positions.longest.length || !isPrefixOf(state, positions.longest);
        }
        // After a put, nothing precedes the value. After an append, the previous state does.
        return before === (input.action === 'put' ? '' : state);
      };
    },
  });
}
