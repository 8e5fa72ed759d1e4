/**
 * Reads, writes and compare-and-sets on independent registers. Every written value is unique within its key, which exposes
 * stale reads, lost writes and diverged histories.
 *
 * Actions:
 * - `read`: Input: null. Output: the value, or null if nothing was written.
 * - `write`: Input: a number. Output: ignored.
 * - `cas`: Input: `[expected, replacement]`; `expected` may be null. Output: ignored. `ok` means that the value was
 *   swapped. A mismatch is a `fail` with the error `precondition`. As in Knossos, it only means that nothing happened.
 */

import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { type ConsistencyOptions, consistencyCheckers, hasCas } from './lib/consistency.ts';
import { drawKey, finalReadsOfUsedKeys, type KeyPlan, keyed, keyName, keysOf, skewOf } from './lib/keys.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption } from './lib/options.ts';

export interface RegisterOptions extends ConsistencyOptions, DistributionOptions, FinalReadOptions {
  /** The number of keys in use at a time. Default: 3. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many operations. Default: 100. */
  readonly operationsPerKey?: number;
  /** The share of operations that are reads, from 0 to 1. Default: 0.5. */
  readonly readShare?: number;
  /** The share of operations that are compare-and-sets. Default: 0.25 for `linearizable` and `sequential`, otherwise 0. */
  readonly casShare?: number;
  /** Draws values from 1 to this number, so that they repeat. Default: 0 (every value is unique within its key). */
  readonly valueRange?: number;
  /** The share of reads that go to any key, including retired ones, from 0 to 1. Default: 0. */
  readonly revisit?: number;
}

/** The common part of register workloads, which differ only in their defaults. */
export const registers = (defaults: RegisterDefaults) => ({
  model: 'cas-register',
  generator: (plan: WorkloadPlan) => stagger(plan.rate, registerOperations(plan, defaults)),
  keys: keyed((plan) => keysOf(plan, defaults).live),
  final: (plan: WorkloadPlan) => finalReadsOfUsedKeys(plan, keysOf(plan, defaults)),
  checkers: consistencyCheckers,
});

export const register = defineWorkload({
  name: 'register',
  about: 'Reads, writes and compare-and-sets on registers. Checks linearizability per key.',
  ...registers({ live: 3, operationsPerKey: 100, revisit: 0 }),
});

interface LiveKey {
  readonly name: string;
  readonly used: number;
  /** The next value to write. Values count up from 1. */
  readonly value: number;
  /** The last value that a client observed: the best guess for a `cas` that succeeds. */
  readonly lastSeen: Json;
}

interface Mix {
  readonly keys: KeyPlan;
  readonly skew: Skew;
  readonly readShare: number;
  readonly casShare: number;
  readonly valueRange: number;
  readonly revisit: number;
}

export interface RegisterDefaults {
  readonly live: number;
  readonly operationsPerKey: number;
  readonly revisit: number;
}

/** An endless, unpaced stream of operations. */
function registerOperations(plan: WorkloadPlan, defaults: RegisterDefaults): Generator {
  const keys = keysOf(plan, defaults);
  const mix: Mix = {
    keys,
    skew: skewOf(plan.options),
    readShare: numberOption(plan.options, 'readShare', 0.5),
    casShare: numberOption(plan.options, 'casShare', hasCas(plan.options) ? 0.25 : 0),
    valueRange: numberOption(plan.options, 'valueRange', 0),
    revisit: numberOption(plan.options, 'revisit', defaults.revisit),
  };
  const live = Array.from({ length: keys.live }, (_, index) => freshKey(index));
  return operations(mix, live, keys.live);
}

const freshKey = (index: number): LiveKey => ({ name: keyName(index), used: 0, value: 1, lastSeen: null });

function operations(mix: Mix, live: readonly LiveKey[], created: number): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const { place, hot } = drawKey(mix.skew, context, live.length);
      const key = live[place] as LiveKey;
      const draw = random.unit();
      const value = mix.valueRange > 0 ? random.int(1, mix.valueRange) : key.value;
      const reads = draw < mix.readShare;
      const revisits = reads && mix.revisit > 0 && random.chance(mix.revisit);
      if (revisits) {
        const invocation = { action: 'read', input: null, key: keyName(random.int(0, created - 1)) };
        return { kind: 'invoke', invocation, thread: random.pick(free), next: this };
      }
      const invocation: Invocation = reads
        ? { action: 'read', input: null, key: key.name }
        : draw < mix.readShare + mix.casShare
          ? { action: 'cas', input: [key.lastSeen, value], key: key.name }
          : { action: 'write', input: value, key: key.name };
      const retire = !hot && key.used + 1 >= mix.keys.operationsPerKey && created < mix.keys.total;
      const { name, used, lastSeen } = key;
      const after = retire ? freshKey(created) : { name, used: used + 1, value: key.value + (reads ? 0 : 1), lastSeen };
      const next = operations(mix, live.with(place, after), retire ? created + 1 : created);
      // A random free thread: threads are bound to nodes, and every node must get requests.
      return { kind: 'invoke', invocation, thread: random.pick(free), next };
    },
    update({ invocation, completion }) {
      if (completion.type !== 'ok') return this;
      const place = live.findIndex(({ name }) => name === invocation.key);
      if (place < 0) return this;
      const { name, used, value } = live[place] as LiveKey;
      const lastSeen = valueAfter(invocation, completion.output);
      return operations(mix, live.with(place, { name, used, value, lastSeen }), created);
    },
  };
}

function valueAfter({ action, input }: Invocation, output: Json): Json {
  if (action === 'read') return output;
  return action === 'cas' && Array.isArray(input) ? (input[1] ?? null) : input;
}
