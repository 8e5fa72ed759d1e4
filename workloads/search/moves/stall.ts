/** A node's open connections stall, and new ones work. When it returns, the old messages arrive. */

import type { Role } from '#harness/core/search/round';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { MoveDefinition } from './definition.ts';
import { ledReplicas, worldWith } from './needs.ts';
import { undisturbedNode } from './parts/outages.ts';

export const stall: MoveDefinition<'stall'> = {
  name: 'stall',
  about: "a node's open connections stall",
  fields: {},
  needs: [ledReplicas, worldWith('stall', 'a world that can stall connections')],
  nemeses: ['stall'],
  inMixedFaults: {
    weight: 4,
    draw: ({ random }, role) => ({ role: random.pick<Role>(['follower', role]), fields: {} }),
  },
  reaches: 'any group',
  play,
};

async function play(context: MoveContext): Promise<void> {
  const { round, search, tell } = context;
  const target = undisturbedNode(context);
  if (target === undefined) return;
  const fault = await search.tryInject('stall', { target });
  if (fault === undefined) return;
  tell(`the open connections to ${nameOf(search, [target])} stall, while new ones work`);
  const end = `${target} gets the old messages`;
  round.disruptions.add({ kind: 'links', nemesis: 'stall', nodes: [target], end, heal: fault.heal });
}
