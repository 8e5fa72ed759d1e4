/** One step of a replica as the rules see it, and what all of them ask about it. */
import type { NodeStep } from '../../../../harness/core/rules.ts';
import type { Nanos, NodeId } from '../../../../harness/core/types.ts';
import type { Message } from '../messages.ts';
import type { Settings } from '../settings.ts';
import type { Shown } from '../view.ts';

export interface Move extends NodeStep {
  readonly before: Shown;
  readonly state: Shown;
  readonly sent: readonly { readonly to: NodeId; readonly body: Message }[];
  /** Where a message is the cause: what it says, and who sent it. */
  readonly heard: Message | undefined;
  readonly peer: NodeId;
  /** Where a timer is. */
  readonly timer: string | undefined;
}

export interface Surroundings {
  readonly settings: Settings;
  readonly nodes: readonly NodeId[];
  /** @param rule as a sentence without a full stop */
  demand(holds: boolean, rule: string): void;
}

export type Rule = (move: Move) => void;

/** A replica has looked at its clock at some moment of a step: so a rule allows what it may have seen, and asks for what it must have. */
export type Moment = Pick<NodeStep, 'from' | 'to'>;
export const never: Moment = { from: Number.NEGATIVE_INFINITY, to: Number.NEGATIVE_INFINITY };
export const mayHavePassed = (time: Nanos, since: Moment, now: Moment): boolean => now.to - since.from >= time;
export const hasPassed = (time: Nanos, since: Moment, now: Moment): boolean => now.from - since.to > time;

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
