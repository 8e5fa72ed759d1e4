/** The rules of partitioning, held against each step of each router, each shard and the placement. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { eachStep, protocolRules } from '../../parts/rules.ts';
import { settingsOf } from '../settings.ts';
import { gossiping } from './gossiping.ts';
import { placing } from './placing.ts';
import { routing } from './routing.ts';
import { rowRules } from './rows.ts';
import { moving, reporting, serving } from './shards.ts';
import type { Context } from './step.ts';
import { onRing } from './step.ts';

export const partitioningRules = protocolRules(settingsOf, (run) => {
  const named = (letter: string): NodeId[] => run.nodes.filter((node) => node.startsWith(letter));
  const [shards, routers] = [named('s'), named('r')];
  const owners = onRing(shards.slice(0, -1), run.settings).map((shard) => [shard]);
  const context: Context = { ...run, shards, routers, owners, taken: owners.map(() => 0), given: owners.map(() => 0) };
  const rows = rowRules(context);
  const moments = { last: 0 };
  return ({ node }) => {
    const { rule, isDead } = gossiping(context, node);
    if (shards.includes(node)) return eachStep(rule, serving(context, rows), moving(context), reporting(context));
    if (routers.includes(node)) return eachStep(rule, routing(context, isDead));
    return eachStep(placing(context, moments), rule);
  };
});
