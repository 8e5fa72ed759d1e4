/** Decides what the nodes that are present owe to their clients. */

import { lastChangeOf } from '#harness/core/measure/deaths';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { isImpairment } from '../disruptions.ts';
import {
  type PlayState,
  presentNodes,
  quorumOf,
  type RoundState,
  removedNodes,
  supporters,
  without,
} from '../state.ts';

export type Duty =
  /** They are too few to elect a leader, or a group that supports them lacks its quorum. */
  | { readonly kind: 'minority' }
  /** No promise limits outages, or too few of them are sure to be whole, running members. */
  | { readonly kind: 'unpromised' }
  /** They are a majority, but some messages between them are lost or held, or a node on a failing machine may still lead. */
  | { readonly kind: 'broken-links' }
  | { readonly kind: 'must-serve'; readonly members: readonly NodeId[]; readonly within: Nanos };

export function dutyOf(round: RoundState): Duty {
  const { search, disruptions } = round;
  const { replicas } = search.generation;
  const present = presentNodes(round);
  if (replicas?.electsLeader && present.length < quorumOf(search)) return { kind: 'minority' };
  if (supporters(search).some(({ nodes, quorum }) => presentNodes(round, nodes).length < quorum))
    return { kind: 'minority' };
  const within = replicas?.provesOutageAfter;
  const members = without(present, [...removedNodes(round), search.damaged]).filter((node) => !hasExited(search, node));
  if (within === undefined || members.length < quorumOf(search)) return { kind: 'unpromised' };
  const areConnected = disruptions.active.every(({ kind, nemesis }) => kind === 'outage' && nemesis !== 'drip');
  return areConnected && !mayHungNodeLead(round) ? { kind: 'must-serve', members, within } : { kind: 'broken-links' };
}

/** A leader on a failing machine still sends heartbeats, and may not say that it leads. Only another leader rules that out. */
export const mayHungNodeLead = (round: RoundState): boolean =>
  round.disruptions.active.some(({ nemesis }) => isImpairment(nemesis)) &&
  round.search.leaders.among(presentNodes(round)) === undefined;

export const hasExited = ({ soFar }: PlayState, node: NodeId): boolean =>
  lastChangeOf(soFar(), node)?.kind === 'crashed';
