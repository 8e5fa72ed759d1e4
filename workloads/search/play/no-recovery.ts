/** Ends a run in which something has not worked again after a round, although the group as a whole has. */

import { type Nanos, type NodeId, type NoRecovery, noRecoveryNote } from '#harness/core/model/types';
import type { PlayState } from './state.ts';
import { hasExited } from './writes/duty.ts';

/** 0 if the service has turned the recovery check off. */
export const recoveryLimitOf = ({ soFar }: PlayState): Nanos => soFar().header.load?.recoverWithin ?? 0;

/** An exit is for the check of crashes to report, and the promises may let a node with damaged files refuse to work. */
export function nodesThatMustServe(search: PlayState, nodes: readonly NodeId[]): NodeId[] {
  const exempt = search.mayBeOutOfService();
  return nodes.filter((node) => !exempt.includes(node) && !hasExited(search, node));
}

export function failRecovery(search: PlayState, failure: NoRecovery): void {
  search.note(noRecoveryNote, failure);
  search.endedBecause ??= `${failure.nodes.join(', ')} did not work again`;
}
