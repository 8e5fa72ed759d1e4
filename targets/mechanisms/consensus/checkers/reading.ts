/** When a leader may answer a read, and when it has to (Raft thesis 6.4). */

import type { Cause } from '../../../../harness/core/model/rules.ts';
import { hasPassed, type Moment, mayHavePassed, never } from '../../parts/rules.ts';
import type { Request } from '../messages.ts';
import type { Reign } from './followers.ts';
import { type Move, ofMajority, type Rule, type Surroundings } from './move.ts';

export function reading({ settings, demand }: Surroundings, reign: Reign): Rule {
  /** The round that each read waits for, the oldest first. */
  const waiting = new Map<Cause, number>();
  const beats = new Map<number, Moment>();
  let confirmed = 0;
  let lease = never;
  return (move) => {
    const { cause, before, state, node } = move;
    if (state.role !== 'leader') return;
    const isAlone = before.members.length === 1 && before.members[0] === node;
    const isRead = cause.kind === 'request' && (cause.body as Request).op === 'read';
    const isAnswer = reign.answered !== undefined;
    const knowsAll = state.commitTerm === state.term;
    // Where nobody hears a heartbeat, the next round that is answered stands for it.
    if (settings.leaseReads && move.timer === 'heartbeat') beats.set(reign.roundBefore + 1, move);
    if (isAnswer) confirm(move);
    if (isRead) waiting.set(cause, isAlone ? 0 : reign.roundBefore + 1);
    const hasLease = (share: number, passed: typeof hasPassed): boolean =>
      !reign.hasHandedOver && !passed(share * settings.electionTimeout, lease, move);
    const waited = waiting.size;
    for (const { request } of move.answers) {
      const round = waiting.get(request);
      if (round === undefined) continue;
      waiting.delete(request);
      demand(knowsAll, 'no read is answered before an entry of the term is committed');
      demand(
        isAlone || round <= confirmed || hasLease(0.95, hasPassed),
        'a read needs a lease, or a majority’s answers to a round that began after it',
      );
    }
    if (isRead && knowsAll && (isAlone || hasLease(0.5, mayHavePassed)))
      demand(!waiting.has(cause), 'a read is answered at once where nobody need be asked');
    if (isAlone || !before.membersSettled) return;
    const [oldest = Number.POSITIVE_INFINITY] = waiting.values();
    if (isAnswer && knowsAll) demand(oldest > confirmed, 'a read is answered when its round is');
    const begins = reign.round > reign.roundBefore;
    if (move.timer === 'heartbeat')
      demand(
        begins === (waited > 0 || settings.leaseReads),
        'a heartbeat begins a round just where reads or a lease need one',
      );
    else if (isAnswer || waiting.has(cause)) {
      const isNeeded = [...waiting.values()].some((round) => round > reign.roundBefore);
      demand(
        begins === (isNeeded && (confirmed >= reign.roundBefore || (isRead && waited === 1))),
        'reads that come during a round share the next, which begins when that ends',
      );
    }
  };

  function confirm({ before, node }: Move): void {
    const answered = ofMajority(before, (member) =>
      member === node ? reign.roundBefore : (reign.followers.get(member)?.round ?? 0),
    );
    confirmed = Math.max(confirmed, answered);
    for (const [round, began] of beats) {
      if (round > confirmed) return;
      lease = began;
      beats.delete(round);
    }
  }
}
