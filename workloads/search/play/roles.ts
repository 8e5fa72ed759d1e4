/** Finds the nodes that have a role in a group. If it is not known who has it, any node that is present takes its place. */

import type { NodeId } from '#harness/core/model/types';
import { majorityAmong, type NodeGroup } from '#harness/core/search/groups';
import type { RoundStep } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import { searchedNodes } from '../generation.ts';
import { definitionOf } from '../moves.ts';
import {
  firstGroup,
  type PlayState,
  presentNodes,
  type RoundState,
  supporters,
  supporterWith,
  surplusOf,
  without,
} from './state.ts';

/** @param cause the node at which the step's trigger fired */
export async function nodesOfStep(
  round: RoundState,
  step: RoundStep,
  cause: NodeId | undefined,
  random: Random,
): Promise<readonly NodeId[]> {
  const { search, disruptions } = round;
  const { replicas, backends = [] } = search.generation;
  if (step.node !== undefined)
    return (replicas === undefined ? search.cluster.nodes : searchedNodes(replicas)).filter((one) => one === step.node);
  const group = supporters(search).find(({ name }) => name === step.group) ?? firstGroup(search);
  const present = random.shuffle(presentNodes(round, group.nodes));
  const leader =
    group.leader === undefined ? search.leaders.among(present) : await askForLeader(search, group.leader, present);
  const orAny = (node: NodeId | undefined): NodeId[] =>
    node !== undefined && present.includes(node) ? [node] : present.slice(0, 1);
  /** Earlier steps may have hit other groups. */
  const isEligible = (node: NodeId): boolean =>
    step.group === undefined
      ? definitionOf(step.move).reaches === 'any group' || supporterWith(search, node) === undefined
      : group.nodes.includes(node);
  const lastNodes = round.lastNodes.filter(isEligible);
  switch (step.role) {
    case 'leader':
      return orAny(leader ?? cause);
    case 'cause':
      return orAny(cause ?? leader);
    case 'follower':
      return without(present, [leader]).slice(0, 1);
    case 'followers':
      return without(present, [leader]).slice(0, majorityAmong(group.nodes));
    case 'any':
      return present.slice(0, 1);
    case 'all':
      return group.nodes;
    case 'same':
      return lastNodes.length > 0 ? lastNodes : orAny(leader);
    case 'last-returned':
      return orAny(disruptions.returned.findLast(isEligible));
    case 'longest-away':
      return surplusOf(search, disruptions.away).filter(isEligible);
    case 'backend':
      return random.shuffle(backends).slice(0, 1);
  }
}

/** The node that claims the latest term. */
async function askForLeader(
  { cluster }: PlayState,
  { inspect, leads }: NonNullable<NodeGroup['leader']>,
  nodes: readonly NodeId[],
): Promise<NodeId | undefined> {
  const claims = await Promise.all(
    nodes.map(async (node) => {
      const state = await cluster.ask?.(node, inspect);
      const claim = state === undefined ? undefined : leads(state);
      return claim === undefined ? [] : [{ node, term: claim.term }];
    }),
  );
  return claims.flat().sort((a, b) => b.term - a.term)[0]?.node;
}
