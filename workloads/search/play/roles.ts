/** Finds the nodes that have a role. If it is not known who has it, any node that is present takes its place. */

import type { NodeId } from '#harness/core/model/types';
import type { Role } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import { majorityOf, type PlayState, presentNodes, type RoundState, replicaNodes, without } from './state.ts';

/** @param cause the node at which the step's trigger fired */
export function nodesWith(round: RoundState, role: Role, cause: NodeId | undefined, random: Random): readonly NodeId[] {
  const { search, disruptions, lastNodes } = round;
  const all = replicaNodes(search);
  const present = random.shuffle(presentNodes(round));
  const leader = search.leaders.among(present);
  const orAny = (node: NodeId | undefined): NodeId[] =>
    node !== undefined && present.includes(node) ? [node] : present.slice(0, 1);
  switch (role) {
    case 'leader':
      return orAny(leader ?? cause);
    case 'cause':
      return orAny(cause ?? leader);
    case 'follower':
      return without(present, [leader]).slice(0, 1);
    case 'followers':
      return without(present, [leader]).slice(0, majorityOf(search));
    case 'any':
      return present.slice(0, 1);
    case 'all':
      return all;
    case 'same':
      return lastNodes.length > 0 ? lastNodes : orAny(leader);
    case 'last-returned':
      return orAny(disruptions.returned.at(-1));
    case 'longest-away':
      return surplusOf(search, disruptions.away);
    case 'backend':
      return random.shuffle(search.generation.backends ?? []).slice(0, 1);
  }
}

/** Lists the first nodes of `away` that must return so that only a minority stays away. One node may always stay. */
export function surplusOf(search: PlayState, away: readonly NodeId[]): NodeId[] {
  const mayStay = Math.max(1, replicaNodes(search).length - majorityOf(search));
  return away.slice(0, Math.max(0, away.length - mayStay));
}
