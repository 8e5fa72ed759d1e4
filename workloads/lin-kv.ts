/**
 * Maelstrom's linearizable key-value store: as the workload `register`, with the same actions and options, under the name that
 * node implementations know.
 *
 * Keys live shorter here, and are read again when nobody writes them any more: where replicas differ, a key
 * that is still written mostly hides it. And no `cas` is from null, since all values are whole numbers in Maelstrom: the first
 * one of a key is from 0, which no key ever holds, and later ones are writes until somebody has heard what is there.
 */

import { transform } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { registers } from './register.ts';

const linear = registers({ live: 5, operationsPerKey: 20, revisit: 0.3 });

export const linKv = defineWorkload({
  name: 'lin-kv',
  about: 'reads, writes and compare-and-sets of keys, to be linearizable key by key',
  ...linear,
  generator: (plan) => transform(fromNumber, linear.generator(plan)),
});

function fromNumber(invocation: Invocation): Invocation {
  if (invocation.action !== 'cas') return invocation;
  const [from, to] = invocation.input as readonly [Json, Json];
  if (from !== null) return invocation;
  return to === 1 ? { ...invocation, input: [0, to] } : { ...invocation, action: 'write', input: to };
}
