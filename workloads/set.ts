/**
 * Adds unique numbers to grow-only sets. Every acknowledged number must appear in all later reads. Use it instead of
 * `append` for systems that store members separately, such as one etcd key per member.
 *
 * Actions:
 * - `add`: the key names the set. Input: a number that is unique in the run. Output: ignored.
 * - `read`: the key names the set. Input: null. Output: all members, in any order.
 */

import { linearizable } from '../checkers/consistency/linearizable.ts';
import { dataLoss } from '../checkers/durability/data-loss.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { type AppendOptions, growingKeys, growth, lossOption } from './append.ts';
import { finalReadsOfUsedKeys, keyed } from './lib/keys.ts';
import { booleanOption } from './lib/options.ts';

export interface SetOptions extends AppendOptions {
  /** Also checks linearizability, which requires that a read of many members is atomic. Default: false. */
  readonly linearizable?: boolean;
}

export const set = defineWorkload({
  name: 'set',
  about: 'Adds unique members to sets. Checks for lost and phantom members.',
  model: 'set',
  effects: { add: 'repeatable-write' },
  generator: (plan) => stagger(plan.rate, growth('add', plan)),
  keys: keyed((plan) => growingKeys(plan).live),
  final: (plan) => finalReadsOfUsedKeys(plan, growingKeys(plan)),
  checkers: (options) => [
    dataLoss(lossOption(options)),
    ...(booleanOption(options, 'linearizable', false) ? [linearizable({ model: 'set' })] : []),
  ],
});
