/** One step of a replica as the rules see it, and helpers shared by the rules. */
import type { NodeId } from '#harness/core/model/types';
import type { ProtocolStep, RuleContext } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Settings } from '../settings.ts';
import type { ReplicaState } from '../view.ts';

export type RaftStep = ProtocolStep<Message, ReplicaState>;
export type RaftContext = RuleContext<Settings>;
export type Rule = (step: RaftStep) => void;

export function termAt({ terms, firstIndex, lastIndex, baseTerm }: ReplicaState, index: number): number | undefined {
  if (index > lastIndex) return undefined;
  return index === firstIndex - 1 ? baseTerm : terms.findLast(([from]) => from <= index)?.[1];
}

/** The index of the last entry whose term is at most `term`. */
export const endOfTerm = ({ terms, lastIndex }: ReplicaState, term: number): number =>
  (terms.find(([, later]) => later > term)?.[0] ?? lastIndex + 1) - 1;

export const majorityOf = (members: readonly NodeId[]): number => Math.floor(members.length / 2) + 1;

/** The greatest value that a majority has reached. */
export const majorityValue = ({ members }: ReplicaState, reached: (member: NodeId) => number): number =>
  members.map(reached).sort((a, b) => b - a)[majorityOf(members) - 1] ?? 0;

export const findSent = <T extends Message['type']>({ sent }: RaftStep, type: T) =>
  sent.find(({ body }) => body.type === type)?.body as (Message & { readonly type: T }) | undefined;

export const isFromLeader = ({ received, before }: RaftStep): boolean =>
  (received?.type === 'append' || received?.type === 'install') && received.term >= before.term;
