/** Types that the protocol rules of the quorum store share. */

import type { NodeId } from '#harness/core/model/types';
import type { ProtocolStep, RuleContext } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Settings } from '../settings.ts';

export interface NodeState {
  readonly role: 'starting' | 'recovering' | 'replica';
  readonly keys: number;
  readonly hints: number;
  readonly sums: Readonly<Record<NodeId, number>>;
}

export type RuleStep = ProtocolStep<Message, NodeState>;
export type Rule = (step: RuleStep) => void;

export interface Context extends RuleContext<Settings> {
  /** The replicas of each key, taken from the first request for it. */
  readonly replicasOf: Map<string, readonly NodeId[]>;
  /** The Merkle tree leaf under which each key was first sent. */
  readonly leaves: Map<string, number>;
}
