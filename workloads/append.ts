/**
 * Appends unique numbers to lists and reads them back. Every acknowledged number must appear exactly once in all later
 * reads. This detects data loss and writes that are applied twice.
 *
 * Actions:
 * - `append`: the key names the list. Input: a number that is unique in the run. Output: ignored.
 * - `read`: the key names the list. Input: null. Output: the whole list, or `[]` if nothing was appended.
 */

import { linearizable } from '../checkers/consistency/linearizable.ts';
import { type DataLossOptions, dataLoss } from '../checkers/durability/data-loss.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { JsonObject } from '../harness/core/model/types.ts';
import { type AimedReadOptions, hasAimedReads, usesKey, withAimedReads } from './lib/aimed-reads.ts';
import { type BoundaryDraw, boundariesOf } from './lib/boundaries.ts';
import { drawKey, finalReadsOfUsedKeys, type KeyPlan, keyed, keyName, keysOf, skewOf } from './lib/keys.ts';
import { booleanOption, type DistributionOptions, type FinalReadOptions, numberOption } from './lib/options.ts';

export interface AppendOptions extends AimedReadOptions, DistributionOptions, FinalReadOptions {
  /** The number of keys in use at a time. Default: 2. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many operations. Default: 100. */
  readonly operationsPerKey?: number;
  /** The share of operations that are reads, from 0 to 1. Default: 0.1. */
  readonly readShare?: number;
  /** Also checks linearizability. If false, only lost, duplicated and phantom values fail. Default: true. */
  readonly linearizable?: boolean;
  /** A failover may lose the writes that the old primary acknowledged in this last period, in ms. Default: 0. */
  readonly lossWithinMs?: number;
  /** The share of writes that add 0 or one of the last two numbers again. Use it with `linearizable`. Default: 0. */
  readonly boundaryShare?: number;
}

export const append = defineWorkload({
  name: 'append',
  about: 'Appends unique numbers to lists. Checks for lost, duplicated and phantom values.',
  model: 'append-list',
  generator: (plan) => stagger(plan.rate, growth('append', plan)),
  keys: keyed((plan) => growingKeys(plan).live),
  final: (plan) => finalReadsOfUsedKeys(plan, growingKeys(plan)),
  checkers: (options) => [
    dataLoss(lossOption(options)),
    ...(booleanOption(options, 'linearizable', true) ? [linearizable({ model: 'append-list' })] : []),
  ],
});

export function lossOption(options: JsonObject): DataLossOptions {
  const lossWithinMs = numberOption(options, 'lossWithinMs', 0);
  return lossWithinMs === 0 ? {} : { lossWithinMs };
}

export const growingKeys = (plan: WorkloadPlan): KeyPlan => keysOf(plan, { live: 2, operationsPerKey: 100 });

/** An endless, unpaced stream that adds 1, 2, 3 and so on to the live keys, mixed with reads. */
export function growth(action: 'append' | 'add', plan: WorkloadPlan): Generator {
  const keys = growingKeys(plan);
  const readShare = numberOption(plan.options, 'readShare', 0.1);
  const live = Array.from({ length: keys.live }, (_, index) => ({ name: keyName(index), used: 0 }));
  const countsCompletions = hasAimedReads(plan.options);
  const mix = {
    action,
    readShare,
    keys,
    skew: skewOf(plan.options),
    boundary: boundariesOf(plan, 0),
    countsCompletions,
  };
  return withAimedReads(plan.options, growing(mix, live, keys.live, 1));
}

interface Growth {
  readonly action: 'append' | 'add';
  readonly readShare: number;
  readonly keys: KeyPlan;
  readonly skew: Skew;
  readonly boundary: BoundaryDraw;
  /** Operations count toward a key's retirement when they complete, instead of when they are sent. */
  readonly countsCompletions: boolean;
}

function growing(
  plan: Growth,
  live: readonly { readonly name: string; readonly used: number }[],
  created: number,
  value: number,
): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const { place, hot } = drawKey(plan.skew, context, live.length);
      const { name, used } = live[place] as { name: string; used: number };
      const reads = random.chance(plan.readShare);
      const retire = !hot && used + 1 >= plan.keys.operationsPerKey && created < plan.keys.total;
      const after = retire
        ? { name: keyName(created), used: 0 }
        : { name, used: plan.countsCompletions ? used : used + 1 };
      return {
        kind: 'invoke',
        invocation: reads
          ? { action: 'read', input: null, key: name }
          : {
              action: plan.action,
              input: plan.boundary(() => [0, value - 1, Math.max(0, value - 2)]) ?? value,
              key: name,
            },
        thread: random.pick(free),
        next: growing(plan, live.with(place, after), retire ? created + 1 : created, reads ? value : value + 1),
      };
    },
    update(event) {
      if (!plan.countsCompletions || !usesKey(event)) return this;
      const after = live.map(({ name, used }) => ({ name, used: name === event.invocation.key ? used + 1 : used }));
      return growing(plan, after, created, value);
    },
  };
}
