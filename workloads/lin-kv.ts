/**
 * Maelstrom's linearizable key-value store. It is the `register` workload with two differences:
 *
 * - Keys are retired sooner and read again afterwards, because ongoing writes tend to hide diverged replicas.
 * - No `cas` expects null, because Maelstrom's values are integers. The first such `cas` on a key expects 0, which no key
 *   ever holds, and later ones become writes until a value is known.
 *
 * Actions:
 * - `read`: Input: null. Output: the value, or null if the key does not exist.
 * - `write`: Input: a number. Output: ignored.
 * - `cas`: Input: `[expected, replacement]`. Output: ignored. A mismatch is a `fail` with the error `precondition`.
 */

import { transform } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { type ReadOnlyClientOptions, withReadOnlyClients } from './lib/read-only-clients.ts';
import { type RegisterOptions, registers } from './register.ts';

export interface LinKvOptions extends RegisterOptions, ReadOnlyClientOptions {
  /** The number of keys in use at a time. Default: 5. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many operations. Default: 20. */
  readonly operationsPerKey?: number;
  /** The share of reads that go to any key, including retired ones, from 0 to 1. Default: 0.3. */
  readonly revisit?: number;
}

const linear = registers({ live: 5, operationsPerKey: 20, revisit: 0.3 });

export const linKv = defineWorkload({
  name: 'lin-kv',
  about: "Maelstrom's key-value store: reads, writes and compare-and-sets. Checks linearizability per key.",
  ...linear,
  generator: (plan) => withReadOnlyClients(plan.options, readInstead, transform(fromNumber, linear.generator(plan))),
});

const readInstead = (invocation: Invocation): Invocation | undefined =>
  invocation.action === 'read' ? undefined : { ...invocation, action: 'read', input: null };

function fromNumber(invocation: Invocation): Invocation {
  if (invocation.action !== 'cas') return invocation;
  const [from, to] = invocation.input as readonly [Json, Json];
  if (from !== null) return invocation;
  return to === 1 ? { ...invocation, input: [0, to] } : { ...invocation, action: 'write', input: to };
}
