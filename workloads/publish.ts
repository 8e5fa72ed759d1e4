/**
 * Events that are to have an effect each, in their order. Actions: `publish` (key, input: a number that is used once in the whole run), and at
 * the end `effects`, asked of every node of the role `consumer` (output: `[key, number]` of all that was done there, in order).
 *
 * Options: `keys` (6), `producer` and `consumer` (roles of the nodes that are asked).
 */
import { effects } from '../checkers/durability/effects.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger, transform } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { NodeId } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import { nodesOf } from './calls.ts';
import { drawKey, finalReads, keyed, keyName, skewOf } from './lib/keys.ts';
import { lastRounds } from './lib/last-rounds.ts';
import { numberOption, stringOption } from './lib/options.ts';

const defaultKeys = 6;

export const publish = defineWorkload({
  name: 'publish',
  about: 'events that are published, and handled once each and in order',
  generator({ options, rate, ...plan }) {
    const producers = nodesOf({ options, rate, ...plan }, stringOption(options, 'producer', 'producer'));
    return stagger(rate, events(1, numberOption(options, 'keys', defaultKeys, 1), producers, skewOf(options)));
  },
  keys: keyed(({ options }) => numberOption(options, 'keys', defaultKeys, 1)),
  final(plan) {
    const consumers = nodesOf(plan, stringOption(plan.options, 'consumer', 'consumer'));
    const reads = finalReads(plan, { live: 1, operationsPerKey: Number.POSITIVE_INFINITY, total: 1 }, consumers);
    const asked = transform(({ node }) => ({ action: 'effects', input: null, ...defined({ node }) }), reads);
    return lastRounds(plan, () => asked, effects());
  },
  checkers: () => [effects()],
});

/** Each key has one producer: of two nobody could tell who was first. */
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
