/** Terms and votes (Raft paper, figure 2; thesis 9.6 for the pre-vote, 6.4.1 for a lease). */

import { hasPassed, type Moment, mayHavePassed, never } from '../../parts/rules.ts';
import type { Vote } from '../messages.ts';
import type { Shown } from '../view.ts';
import { isFromLeader, type Move, type Rule, type Surroundings, sentOf } from './move.ts';

export function voting({ settings, demand }: Surroundings, started: Moment): Rule {
  const { electionTimeout, leaseReads } = settings;
  let leaderHeard = leaseReads ? started : never;
  return (move) => {
    const { heard, before, state, peer } = move;
    if (isFromLeader(move)) {
      leaderHeard = move;
      demand(state.role === 'follower' && state.leader === peer, 'who hears the leader follows it');
    }
    if (state.term === before.term && before.vote !== null) demand(state.vote === before.vote, 'a vote stays');
    for (const { to, body } of move.sent) {
      if (body.type !== 'vote-reply' || !body.granted) continue;
      demand(state.term === body.term && state.vote === to, 'only the vote of the present term is granted');
    }
    if (heard?.type === 'pre-vote') preVote(move, heard);
    else if (heard?.type === 'vote') vote(move, heard);
    else if (heard === undefined || heard.type === 'take-over' || ('granted' in heard && heard.granted)) term(move, 0);
    else term(move, heard.term);
  };

  function term(move: Move, seen: number): void {
    const { before, state } = move;
    const stands = state.elections > before.elections;
    const due = stands ? before.term + 1 : Math.max(before.term, seen);
    demand(state.term === due, 'the term is the highest that was heard of, or the next one for an election');
    if (seen > before.term) demand(state.role === 'follower', 'who hears of a higher term follows');
    else if (before.role === 'candidate' && !isFromLeader(move))
      demand(state.role !== 'follower', 'a candidate gives up for a leader or a higher term only');
    else if (move.heard !== undefined && state.role === before.role && !isFromLeader(move))
      demand(state.leader === before.leader, 'an old message does not change whom one follows');
  }

  /** Undefined where the timeout has ended within a step. */
  function hearsLeader(move: Move): boolean | undefined {
    if (move.before.role === 'leader' || !mayHavePassed(electionTimeout, leaderHeard, move)) return true;
    return hasPassed(electionTimeout, leaderHeard, move) ? false : undefined;
  }

  function preVote(move: Move, asked: Vote): void {
    term(move, 0);
    const isLed = hearsLeader(move);
    if (isLed === undefined) return;
    const isOwed = asked.term > move.before.term && isUpToDate(asked, move.before) && !isLed;
    demand(
      sentOf(move, 'pre-vote-reply')?.granted === isOwed,
      'a pre-vote is granted just where the term is new, the log up to date and no leader heard',
    );
  }

  function vote(move: Move, asked: Vote): void {
    const { before, state, peer } = move;
    const isBound = leaseReads && asked.transfer !== true && hearsLeader(move);
    if (isBound === undefined) return;
    term(move, isBound ? 0 : asked.term);
    const isFree = asked.term > before.term || (asked.term === before.term && (before.vote ?? peer) === peer);
    const isOwed = !isBound && isFree && isUpToDate(asked, before);
    const isRefused = sentOf(move, 'vote-reply')?.granted === false;
    demand(
      isOwed ? !isRefused && state.vote === peer : isRefused,
      'a vote is granted just where it is free, the log up to date and no lease in the way',
    );
  }
}

const isUpToDate = (theirs: Vote, ours: Shown): boolean =>
  (theirs.lastTerm - ours.lastTerm || theirs.lastIndex - ours.lastIndex) >= 0;
