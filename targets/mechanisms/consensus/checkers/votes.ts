/** Terms and votes (Raft paper, figure 2; thesis 9.6 for the pre-vote, 6.4.1 for a lease). */

import { hasPassed, mayHavePassed, never, type StepInterval } from '../../parts/rules.ts';
import type { Vote } from '../messages.ts';
import type { ReplicaState } from '../view.ts';
import { findSent, isFromLeader, type RaftContext, type RaftStep, type Rule } from './step.ts';

export function voteRule({ settings, demand }: RaftContext, started: StepInterval): Rule {
  const { electionTimeout, leaseReads } = settings;
  let leaderHeard = leaseReads ? started : never;
  return (step) => {
    const { received, before, state, peer } = step;
    if (isFromLeader(step)) {
      leaderHeard = step;
      demand(state.role === 'follower' && state.leader === peer, 'a node follows the leader that contacts it');
    }
    if (state.term === before.term && before.vote !== null)
      demand(state.vote === before.vote, 'a vote does not change within a term');
    for (const { to, body } of step.sent) {
      if (body.type !== 'vote-reply' || !body.granted) continue;
      demand(state.term === body.term && state.vote === to, 'a granted vote is the recorded vote of the current term');
    }
    if (received?.type === 'pre-vote') preVote(step, received);
    else if (received?.type === 'vote') vote(step, received);
    else if (received === undefined || received.type === 'take-over' || ('granted' in received && received.granted))
      term(step, 0);
    else term(step, received.term);
  };

  function term(step: RaftStep, seen: number): void {
    const { before, state } = step;
    const startsElection = state.elections > before.elections;
    const due = startsElection ? before.term + 1 : Math.max(before.term, seen);
    demand(state.term === due, 'the term is the highest seen, or is incremented for an election');
    if (seen > before.term) demand(state.role === 'follower', 'a node that sees a higher term becomes a follower');
    else if (before.role === 'candidate' && !isFromLeader(step))
      demand(state.role !== 'follower', 'a candidate steps down only for a leader or a higher term');
    else if (step.received !== undefined && state.role === before.role && !isFromLeader(step))
      demand(state.leader === before.leader, 'a stale message does not change the known leader');
  }

  /** Returns undefined if the timeout expired during this step. */
  function hearsLeader(step: RaftStep): boolean | undefined {
    if (step.before.role === 'leader' || !mayHavePassed(electionTimeout, leaderHeard, step)) return true;
    return hasPassed(electionTimeout, leaderHeard, step) ? false : undefined;
  }

  function preVote(step: RaftStep, request: Vote): void {
    term(step, 0);
    const hasLeader = hearsLeader(step);
    if (hasLeader === undefined) return;
    const mustGrant = request.term > step.before.term && isUpToDate(request, step.before) && !hasLeader;
    demand(
      findSent(step, 'pre-vote-reply')?.granted === mustGrant,
      'a pre-vote is granted if and only if the term is new, the log is up to date and no leader is active',
    );
  }

  function vote(step: RaftStep, request: Vote): void {
    const { before, state, peer } = step;
    const isBlockedByLease = leaseReads && request.transfer !== true && hearsLeader(step);
    if (isBlockedByLease === undefined) return;
    term(step, isBlockedByLease ? 0 : request.term);
    const isFree = request.term > before.term || (request.term === before.term && (before.vote ?? peer) === peer);
    const mustGrant = !isBlockedByLease && isFree && isUpToDate(request, before);
    const isRefused = findSent(step, 'vote-reply')?.granted === false;
    demand(
      mustGrant ? !isRefused && state.vote === peer : isRefused,
      'a vote is granted if and only if it is unused, the log is up to date and no lease is active',
    );
  }
}

const isUpToDate = (candidate: Vote, voter: ReplicaState): boolean =>
  (candidate.lastTerm - voter.lastTerm || candidate.lastIndex - voter.lastIndex) >= 0;
