/** One step of a node of replication, as its rules see it. */

import type { Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import type { RuleContext, Step } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Shown } from '../replication.ts';
import type { Settings } from '../settings.ts';

export type Move = Step<Message, Shown>;
export type Rule = (move: Move) => void;

export interface Context extends RuleContext<Settings> {
  readonly others: readonly NodeId[];
  readonly majority: number;
  readonly lease: Nanos;
}

export const epochAt = ({ starts, length }: Shown, position: number): number =>
  position > length ? 0 : (starts.findLast(([start]) => start <= position)?.[1] ?? 0);

export const isFromPrimary = ({ heard, before }: Move): boolean =>
  heard?.type === 'ship' && heard.epoch >= before.epoch;

/** Also where the votes came so late that it has resigned at once. */
export const hasWon = ({ heard, before, state }: Move): boolean =>
  before.role !== 'primary' && heard?.type !== 'ship' && state.length > before.length;
