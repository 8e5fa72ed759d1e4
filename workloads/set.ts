/**
 * Sets that only grow, for systems that keep members apart (one key a member in etcd) rather than a list in one value:
 * what was acknowledged must be in every later read.
 *
 * Actions: `add` (input: a number that is used once in the whole run; the key names the set), `read` (output: all members
 * in any order).
 *
 * Options: those of `append`; `linearizable` is false by default, since a read of many members is not always promised to
 * be one instant.
 */

import { linearizable } from '../checkers/consistency/linearizable.ts';
import { dataLoss } from '../checkers/durability/data-loss.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { growingKeys, growth, lossOption } from './append.ts';
import { finalReads, keyed } from './lib/keys.ts';
import { booleanOption } from './lib/options.ts';

export const set = defineWorkload({
  name: 'set',
  about: 'adds unique members to sets and reads them back: nothing may be lost or invented',
  model: 'set',
  effects: { add: 'repeatable-write' },
  generator: (plan) => stagger(plan.rate, growth('add', plan)),
  keys: keyed((plan) => growingKeys(plan).live),
  final: (plan) => finalReads(plan, growingKeys(plan)),
  checkers: (options) => [
    dataLoss(lossOption(options)),
    ...(booleanOption(options, 'linearizable', false) ? [linearizable({ model: 'set' })] : []),
  ],
});
