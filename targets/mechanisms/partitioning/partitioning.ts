/**
 * Partitioning (M1, P1): shards that each keep a part of all keys, routers that know which, and a placement that moves parts when shards join
 * or leave. A slot has one owner at any moment, and each move a higher epoch.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import type { VariantSettings } from '../../../harness/core/model/types.ts';
import { adjustable } from '../parts/adjustable.ts';
import { field } from '../parts/fields.ts';
import type { Gossip, GossipMessage } from './gossip.ts';
import { createGossip } from './gossip.ts';
import { createPlacement } from './placement.ts';
import { createRouter } from './router.ts';
import { settingsOf } from './settings.ts';
import { createShard } from './shard.ts';

export const partitioningNode: NodeFactory = (environment, variant) => {
  const settings = settingsOf(variant);
  if (settings.gossipEveryMs === 0) return createRole(environment, variant, () => false);
  const gossip = createGossip(environment, settings);
  const node = createRole(environment, variant, gossip.isDead);
  return {
    ...node,
    start() {
      node.start();
      gossip.start();
    },
    onMessage: (from, body) =>
      field(body, 'kind') === 'gossip' ? gossip.hear(from, body as GossipMessage) : node.onMessage(from, body),
  };
};

function createRole(environment: Environment, variant: VariantSettings, isDead: Gossip['isDead']): Node {
  const { settings, control } = adjustable(settingsOf, variant);
  const shards = environment.nodes.filter((node) => environment.roles[node] === 'shard');
  switch (environment.roles[environment.self]) {
    case 'placement':
      return createPlacement(environment, settings, shards, control);
    case 'router':
      return { ...createRouter(environment, settings, shards, isDead), control };
    default:
      // One more than is in use at first.
      return createShard(environment, settings, shards.slice(0, -1));
  }
}
