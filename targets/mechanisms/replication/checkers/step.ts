/** Types and helpers that the protocol rules of replication share. */

import type { Nanos, NodeId } from '#harness/core/model/types';
import type { ProtocolStep, RuleContext } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { NodeState } from '../replication.ts';
import type { Settings } from '../settings.ts';

export type RuleStep = ProtocolStep<Message, NodeState>;
export type Rule = (step: RuleStep) => void;

export interface Context extends RuleContext<Settings> {
  readonly others: readonly NodeId[];
  readonly majority: number;
  readonly lease: Nanos;
}

export const epochAt = ({ starts, length }: NodeState, position: number): number =>
  position > length ? 0 : (starts.findLast(([start]) => start <= position)?.[1] ?? 0);

export const isFromPrimary = ({ received, before }: RuleStep): boolean =>
  received?.type === 'ship' && received.epoch >= before.epoch;

/** Also true if the votes arrived so late that the node stepped down in the same step. */
export const hasWon = ({ received, before, state }: RuleStep): boolean =>
  before.role !== 'primary' && received?.type !== 'ship' && state.length > before.length;
