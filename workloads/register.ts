/**
 * A linearizable register with compare-and-set, over several independent keys: the workload that finds stale reads, lost
 * writes and forked histories at once, because every value that is written is new and so can be told apart.
 *
 * Actions: `read` (output: the value, or null while nothing was written), `write` (input: a number), `cas` (input:
 * `[expected, replacement]`, expected may be null; ok means swapped). A cas whose expectation was wrong completes as
 * `fail` with the error `precondition`: it did not happen (Knossos' reading), and proves nothing else.
 *
 * What must hold is `consistency` (`linearizable`) or `staleWithinMs`: see `consistency.ts`.
 *
 * Options: `keys` (live at one time, 3), `operationsPerKey` (100), `readShare` (0.5), `casShare` (0.25), `valueRange`
 * (values are drawn from so many and repeat; 0, the default: every value is new for its key), `revisit` (0: the share of reads
 * that go to any key there has been, also one that is written no more), and `distribution` (`keys.ts`).
 */

import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { hasCas, promisedBy } from './lib/consistency.ts';
import { drawKey, finalReads, type KeyPlan, keyed, keyName, keysOf, skewOf } from './lib/keys.ts';
import { numberOption } from './lib/options.ts';

/** What the options are where nothing is said makes the difference between workloads of this kind. */
export const registers = (defaults: RegisterDefaults) => ({
  model: 'cas-register',
  generator: (plan: WorkloadPlan) => stagger(plan.rate, registerOperations(plan, defaults)),
  keys: keyed((plan) => keysOf(plan, defaults).live),
  final: (plan: WorkloadPlan) => finalReads(plan, keysOf(plan, defaults)),
  checkers: promisedBy,
});

export const register = defineWorkload({
  name: 'register',
  about: 'reads, writes and compare-and-sets on registers, to be linearizable key by key',
  ...registers({ live: 3, operationsPerKey: 100, revisit: 0 }),
});

interface LiveKey {
  readonly name: string;
  readonly used: number;
  /** The next value to write: from 1 on. */
  readonly value: number;
  /** What the key held when somebody last heard of it: the best guess for a cas that swaps. */
  readonly heard: Json;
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

/** The operations without their times: as many as are asked for. */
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

const freshKey = (index: number): LiveKey => ({ name: keyName(index), used: 0, value: 1, heard: null });

function operations(mix: Mix, live: readonly LiveKey[], made: number): Generator {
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
        const invocation = { action: 'read', input: null, key: keyName(random.int(0, made - 1)) };
        return { kind: 'invoke', invocation, thread: random.pick(free), next: this };
      }
      const invocation: Invocation = reads
        ? { action: 'read', input: null, key: key.name }
        : draw < mix.readShare + mix.casShare
          ? { action: 'cas', input: [key.heard, value], key: key.name }
          : { action: 'write', input: value, key: key.name };
      const spent = !hot && key.used + 1 >= mix.keys.operationsPerKey && made < mix.keys.total;
      const { name, used, heard } = key;
      const after = spent ? freshKey(made) : { name, used: used + 1, value: key.value + (reads ? 0 : 1), heard };
      const next = operations(mix, live.with(place, after), spent ? made + 1 : made);
      // Any free thread, not the first: threads are bound to nodes, and all nodes must be asked.
      return { kind: 'invoke', invocation, thread: random.pick(free), next };
    },
    update({ invocation, completion }) {
      if (completion.type !== 'ok') return this;
      const place = live.findIndex(({ name }) => name === invocation.key);
      if (place < 0) return this;
      const { name, used, value } = live[place] as LiveKey;
      const heard = heardFrom(invocation, completion.output);
      return operations(mix, live.with(place, { name, used, value, heard }), made);
    },
  };
}

function heardFrom({ action, input }: Invocation, output: Json): Json {
  if (action === 'read') return output;
  return action === 'cas' && Array.isArray(input) ? (input[1] ?? null) : input;
}
