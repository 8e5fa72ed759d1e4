// The state is a list sorted by canonical key, so that equal sets have equal keys.
import { decideSet } from '../decide-set/set.ts';
import { defineModel } from '../model.ts';
import { canonicalKey } from '../util/key.ts';
import { countWhile } from '../util/lists.ts';

/** An operation of `set`. */
export type SetInput<V> =
  { readonly action: 'add' | 'remove' | 'contains'; readonly value: V } | { readonly action: 'read' };

/**
 * A set. A `read` returns all elements in any order, and `contains` returns a boolean. `add` and `remove` may return
 * whether the set changed.
 */
export function set<V>() {
  return defineModel<readonly V[], SetInput<V>, readonly V[] | boolean>({
    name: 'set',
    init: [],
    step(state, input, output) {
      if (input.action === 'read') return output === undefined || sameSet(state, output) ? state : undefined;
      const key = canonicalKey(input.value);
      const at = countWhile(state, (value) => canonicalKey(value) < key);
      const has = at < state.length && canonicalKey(state[at]) === key;
      const expected = input.action === 'add' ? !has : has;
      if (output !== undefined && output !== expected) return undefined;
      if (input.action === 'add' && !has) return state.toSpliced(at, 0, input.value);
      if (input.action === 'remove' && has) return state.toSpliced(at, 1);
      return state;
    },
    readOnly: (input) => input.action === 'read' || input.action === 'contains',
    decide: decideSet,
    replay(inputs) {
      const elements = new Map<string, V>();
      for (const input of inputs) {
        if (input.action === 'remove') elements.delete(canonicalKey(input.value));
        else if (input.action === 'add') {
          const key = canonicalKey(input.value);
          if (!elements.has(key)) elements.set(key, input.value);
        }
      }
      return [...elements.keys()].sort().map((key) => elements.get(key) as V);
    },
    growth: {
      leadsTo(state, input, output) {
        if (output === undefined) return true;
        const [has, sees] = [keysOf(state), keysOf(Array.isArray(output) ? output : [])];
        if (input.action === 'contains') return output === true || !has.has(canonicalKey(input.value));
        return [...has].every((key) => sees.has(key));
      },
      shrinks: (input) => input.action === 'remove',
    },
  });
}

function keysOf(values: readonly unknown[]): Set<string> {
  return new Set(values.map(canonicalKey));
}

function sameSet<V>(state: readonly V[], output: readonly V[] | boolean): boolean {
  if (typeof output === 'boolean' || output.length !== state.length) return false;
  const seen = keysOf(output);
  return seen.size === state.length && output.length === seen.size && state.every((v) => seen.has(canonicalKey(v)));
}
