/**
 * Publishes events. Each must be handled exactly once, and in order within its key.
 *
 * Actions:
 * - `publish`: the key names the ordered stream. Input: a number that is unique in the run. Output: ignored.
 * - `effects`: reads a consumer. Input: null in the final reads, and `'partial'` during the load. Output: `[key, number]` of
 *   every event it handled, in order.
 */
import { effects } from '../checkers/durability/effects.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger, transform } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { NodeId } from '../harness/core/model/types.ts';
import { nodesOf } from './calls.ts';
import { askEachNode } from './lib/final-reads.ts';
import { finalRounds } from './lib/final-rounds.ts';
import { drawKey, keyed, keyName, skewOf } from './lib/keys.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption, stringOption } from './lib/options.ts';

export interface PublishOptions extends DistributionOptions, FinalReadOptions {
  /** The number of keys. Default: 6. */
  readonly keys?: number;
  /** The role of the nodes that publish. Default: `producer`. */
  readonly producer?: string;
  /** The role of the nodes that handle events. Default: `consumer`. */
  readonly consumer?: string;
  /** The share of operations that read a consumer during the load, from 0 to 1, for checkers of your own. Default: 0. */
  readonly readShare?: number;
}

const defaultKeys = 6;

export const publish = defineWorkload({
  name: 'publish',
  about: 'Publishes events. Checks that each is handled exactly once and in order.',
  generator(plan) {
    const { options, rate } = plan;
    const producers = nodesOf(plan, stringOption(options, 'producer', 'producer'));
    const load = events(1, numberOption(options, 'keys', defaultKeys, 1), producers, skewOf(options));
    return stagger(rate, withReads(plan, load));
  },
  keys: keyed(({ options }) => numberOption(options, 'keys', defaultKeys, 1)),
  final(plan) {
    const reads = askEachNode(plan, { action: 'effects', input: null }, consumersOf(plan));
    return finalRounds(plan, () => reads, effects());
  },
  checkers: () => [effects()],
});

const consumersOf = (plan: WorkloadPlan): readonly NodeId[] =>
  nodesOf(plan, stringOption(plan.options, 'consumer', 'consumer'));

function withReads(plan: WorkloadPlan, load: Generator): Generator {
  const share = numberOption(plan.options, 'readShare', 0);
  if (share === 0) return load;
  const random = plan.random.split('reads');
  const consumers = consumersOf(plan);
  return transform(
    (event) => (random.chance(share) ? { action: 'effects', input: 'partial', node: random.pick(consumers) } : event),
    load,
  );
}

/** Each key has a single producer, because events from two producers have no defined order. */
const events = (id: number, keys: number, producers: readonly NodeId[], skew: Skew): Generator => ({
  next(context) {
    const { random, free } = context;
    const { place } = drawKey(skew, context, keys);
    const node = producers[place % producers.length] as NodeId;
    return {
      kind: 'invoke',
      invocation: { action: 'publish', key: keyName(place), input: id, node },
      thread: random.pick(free),
      next: events(id + 1, keys, producers, skew),
    };
  },
});
