// Additions of the same amount form one class, so even hundreds of lost additions are cheap to check.
import { decideCounter } from '../decide-log/counter.ts';
import { defineModel } from '../model.ts';

/** An operation of `counter`. */
export type CounterInput = { readonly action: 'add'; readonly by: number } | { readonly action: 'read' };

/** A counter. A read returns its value, and an `add` may return the new value. `initial` defaults to 0. */
export function counter(options: { readonly initial?: number | undefined } = {}) {
  const initial = options.initial ?? 0;
  return defineModel<number, CounterInput, number>({
    name: 'counter',
    init: initial,
    step(state, input, output) {
      const after = input.action === 'add' ? state + input.by : state;
      return output === undefined || output === after ? after : undefined;
    },
    readOnly: (input) => input.action === 'read',
    decide: (operations) => decideCounter(initial, operations),
    key: (state) => state,
    growth: {
      leadsTo: (state, _, output) => output === undefined || state <= output,
      shrinks: (input) => input.action === 'add' && input.by < 0,
    },
  });
}
