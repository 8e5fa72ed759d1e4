/** One step of a replica as the rules see it, and what all of them ask about it. */
import type { NodeId } from '../../../../harness/core/model/types.ts';
import type { RuleContext, Step } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Settings } from '../settings.ts';
import type { Shown } from '../view.ts';

export type Move = Step<Message, Shown>;
export type Surroundings = RuleContext<Settings>;
export type Rule = (move: Move) => void;

export function termAt({ terms, firstIndex, lastIndex, baseTerm }: Shown, index: number): number | undefined {
  if (index > lastIndex) return undefined;
  return index === firstIndex - 1 ? baseTerm : terms.findLast(([from]) => from <= index)?.[1];
}

/** The last entry of this term or an earlier one. */
export const endOfTerm = ({ terms, lastIndex }: Shown, term: number): number =>
  (terms.find(([, later]) => later > term)?.[0] ?? lastIndex + 1) - 1;

export const majorityOf = (members: readonly NodeId[]): number => Math.floor(members.length / 2) + 1;

/** The greatest value that a majority has reached. */
export const ofMajority = ({ members }: Shown, reached: (member: NodeId) => number): number =>
  members.map(reached).sort((a, b) => b - a)[majorityOf(members) - 1] ?? 0;

export const sentOf = <T extends Message['type']>({ sent }: Move, type: T) =>
  sent.find(({ body }) => body.type === type)?.body as (Message & { readonly type: T }) | undefined;

export const isFromLeader = ({ heard, before }: Move): boolean =>
  (heard?.type === 'append' || heard?.type === 'install') && heard.term >= before.term;
