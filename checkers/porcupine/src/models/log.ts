import { decideLog } from '../decide-log/log.ts';
import { defineModel } from '../model.ts';
import { canonicalKey, sameJson } from '../util/key.ts';

/** An operation of `log`. */
export type LogInput<V> =
  { readonly action: 'append'; readonly value: V } | { readonly action: 'read'; readonly at: number };

/**
 * An ordered log, like a Kafka partition. Offsets start at 0 and have no gaps. `initial` lists the first entries
 * (default: none).
 *
 * An append returns its offset. A read returns the value at offset `at`, or null if the log is not that long, so values
 * must not be null.
 */
export function log<V>(options: { readonly initial?: readonly V[] | undefined } = {}) {
  const initial = options.initial ?? [];
  return defineModel<readonly V[], LogInput<V>, V | number | null>({
    name: 'log',
    init: initial,
    step(state, input, output) {
      if (input.action === 'append') {
        return output === undefined || output === state.length ? [...state, input.value] : undefined;
      }
      return output === undefined || sameJson(output, state[input.at] ?? null) ? state : undefined;
    },
    readOnly: (input) => input.action === 'read',
    decide: (operations) => decideLog(initial, operations),
    replay: (inputs) => [...initial, ...inputs.flatMap((input) => (input.action === 'append' ? [input.value] : []))],
    growth: {
      leadsTo(state, input, output) {
        if (input.action !== 'read' || output === undefined) return true;
        if (output === null) return !(input.at < state.length);
        return !(input.at < state.length) || sameJson(output, state[input.at] ?? null);
      },
      shrinks: () => false,
    },
    restrict(operations) {
      // By offset: the value that was read there. An append at that offset must have this value.
      const known = new Map<number, string>();
      for (const { input, output, return: returned } of operations) {
        if (input.action !== 'read' || returned === undefined || output === undefined || output === null) continue;
        known.set(input.at, canonicalKey(output));
      }
      return (state, input) => {
        const key = input.action === 'append' ? known.get(state.length) : undefined;
        return key === undefined || (input.action === 'append' && canonicalKey(input.value) === key);
      };
    },
  });
}
