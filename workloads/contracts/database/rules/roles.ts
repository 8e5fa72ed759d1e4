/** What the members have said about their roles. */

import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { endOf } from '../../parts/history.ts';

/** A time throughout which each answer of a member said that it leads. */
export interface Claim {
  readonly node: NodeId;
  readonly from: Nanos;
  readonly to: Nanos;
}

/** Earliest first. */
export function claimsIn({ operations }: History): Claim[] {
  const questions = operations.filter(({ action }) => action === 'getRole');
  const claims: Claim[] = [];
  for (const ofNode of groupsOf(questions, ({ node }) => node)) {
    let isClaiming = false;
    for (const question of ofNode) {
      const leads = question.completion.output === 'leader';
      const from = (isClaiming && leads ? claims.pop()?.from : undefined) ?? endOf(question);
      if (leads) claims.push({ node: question.node, from, to: Math.max(from, question.calledAt) });
      isClaiming = leads;
    }
  }
  return claims.sort((a, b) => a.from - b.from);
}
