/**
 * Submits items for storage, a few of which are invalid. Actions: `submit` (input: `{ id, isPoison }`) and a final
 * `stored` (output: the ids of all stored items). Option: `poisonShare`, the share of invalid items. Default: 0.03.
 */

import type { Generator } from '../../../../harness/core/generators/generator.ts';
import { openLoop, transform } from '../../../../harness/core/generators/generators.ts';
import { defineWorkload } from '../../../../harness/core/model/define.ts';
import { defined } from '../../../../harness/core/util/defined.ts';
import { nodesOf } from '../../../../workloads/calls.ts';
import { finalReads } from '../../../../workloads/lib/keys.ts';
import { numberOption } from '../../../../workloads/lib/options.ts';
import { outcomes } from '../checkers/outcomes.ts';

export const items = defineWorkload({
  name: 'items',
  about: 'submits items, a few of them invalid; each must have one outcome, independent of the others',
  generator: (plan) =>
    openLoop(plan.rate, itemsFrom(1, numberOption(plan.options, 'poisonShare', 0.03), nodesOf(plan, 'front'))),
  final: (plan) =>
    transform(
      ({ node }) => ({ action: 'stored', input: null, ...defined({ node }) }),
      finalReads(plan, { live: 1, operationsPerKey: Number.POSITIVE_INFINITY, total: 1 }, nodesOf(plan, 'store')),
    ),
  checkers: () => [outcomes()],
});

const itemsFrom = (id: number, poisonShare: number, fronts: readonly string[]): Generator => ({
  next: ({ random, free }) => ({
    kind: 'invoke',
    invocation: { action: 'submit', input: { id, isPoison: random.chance(poisonShare) }, node: random.pick(fronts) },
    thread: random.pick(free),
    next: itemsFrom(id + 1, poisonShare, fronts),
  }),
});
