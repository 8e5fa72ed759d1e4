/**
 * Publishes events. Each must be handled exactly once, and in order within its key.
 *
 * Actions:
 * - `publish`: the key names the ordered stream. Input: a number that is unique in the run. Output: ignored.
 * - `effects`: final read of each consumer. Input: null. Output: `[key, number]` of every event it handled, in order.
 */
import { effects } from '../checkers/durability/effects.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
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
}

const defaultKeys = 6;

export const publish = defineWorkload({
  name: 'publish',
  about: 'Publishes events. Checks that each is handled exactly once and in order.',
  generator({ options, rate, ...plan }) {
    const producers = nodesOf({ options, rate, ...plan }, stringOption(options, 'producer', 'producer'));
    return stagger(rate, events(1, numberOption(options, 'keys', defaultKeys, 1), producers, skewOf(options)));
  },
  keys: keyed(({ options }) => numberOption(options, 'keys', defaultKeys, 1)),
  final(plan) {
    const consumers = nodesOf(plan, stringOption(plan.options, 'consumer', 'consumer'));
    const reads = askEachNode(plan, { action: 'effects', input: null }, consumers);
    return finalRounds(plan, () => reads, effects());
  },
  checkers: () => [effects()],
});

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
