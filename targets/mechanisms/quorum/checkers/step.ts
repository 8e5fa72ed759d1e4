/** One step of a node of the quorum store, as its rules see it. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import type { RuleContext, Step } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Settings } from '../settings.ts';

export interface Shown {
  readonly role: 'starting' | 'recovering' | 'replica';
  readonly keys: number;
  readonly hints: number;
  readonly sums: Readonly<Record<NodeId, number>>;
}

export type Move = Step<Message, Shown>;
export type Rule = (move: Move) => void;

export interface Context extends RuleContext<Settings> {
  /** Who keeps each key, as the first question about it has shown. */
  readonly homes: Map<string, readonly NodeId[]>;
  /** At which leaf of the hash trees it was first told. */
  readonly leaves: Map<string, number>;
}
