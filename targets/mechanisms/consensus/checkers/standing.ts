/** When a replica stands for election, and when it has won (Raft paper 5.2; thesis 3.10 for a transfer, 4.2.2 for who has left). */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { hasPassed, type Moment, mayHavePassed } from '../../parts/rules.ts';
import { firstMembers } from '../settings.ts';
import type { Shown } from '../view.ts';
import { isFromLeader, type Move, majorityOf, type Rule, type Surroundings, sentOf } from './move.ts';

interface Ballot {
  readonly answer: 'pre-vote-reply' | 'vote-reply';
  readonly term: number;
  readonly granted: Set<NodeId>;
}

export function standing({ settings, nodes, demand }: Surroundings, ready: Moment): Rule {
  const founders = firstMembers(nodes, settings.members);
  let putOff = ready;
  /** Times that the timer has rung too late. Once it may, to find that it has to look again. */
  let overdue = 0;
  let ballot: Ballot | undefined;
  let isTransfer = false;
  return (move) => {
    const { heard, before, state } = move;
    const stands = state.elections > before.elections;
    const begins = move.timer === 'election' && (stands || sentOf(move, 'pre-vote') !== undefined);
    if (move.timer === 'election') timeout(move, begins);
    const isAsked = heard?.type === 'take-over' && heard.term === before.term && before.role === 'follower';
    if (begins) ballot = { answer: 'pre-vote-reply', term: before.term + 1, granted: new Set([move.node]) };
    if (
      heard !== undefined &&
      'granted' in heard &&
      heard.granted &&
      heard.type === ballot?.answer &&
      heard.term === ballot.term
    )
      ballot.granted.add(move.peer);
    if (ballot?.answer === 'vote-reply' && sentOf(move, 'vote') !== undefined) ballot.granted.add(move.node);
    const won = isWon(before) ? ballot?.answer : undefined;
    const wins = state.role === 'leader' && before.role !== 'leader';
    if (heard !== undefined || begins)
      demand(
        stands === (isAsked || won === 'pre-vote-reply' || (begins && !settings.preVote)),
        'it stands just when a majority would vote for it, or its leader asks it to',
      );
    if (before.members.length > 1 && (wins || heard !== undefined))
      demand(wins === (won === 'vote-reply'), 'it leads just when a majority of the members has voted for it');
    if (stands) {
      ballot = { answer: 'vote-reply', term: state.term, granted: new Set() };
      isTransfer = isAsked;
    } else if (wins || isFromLeader(move) || state.term > before.term) ballot = undefined;
    asking(move);
    const votes = heard?.type === 'vote' && sentOf(move, 'vote-reply')?.granted !== false;
    if (!(begins || stands || votes || isFromLeader(move) || (state.role === 'follower' && before.role !== 'follower')))
      return;
    putOff = move;
    overdue = 0;
  };

  function isWon({ members, lastIndex }: Shown): boolean {
    if (ballot === undefined) return false;
    const needed = lastIndex === 0 && founders.length < nodes.length ? founders.length : majorityOf(members);
    return members.filter((member) => ballot?.granted.has(member)).length >= needed;
  }

  function timeout(move: Move, begins: boolean): void {
    const { role, members, membersSettled } = move.before;
    const may = role !== 'leader' && (members.includes(move.node) || !membersSettled);
    if (begins)
      demand(
        may && mayHavePassed(settings.electionTimeout, putOff, move),
        'only a member begins an election, after a timeout of silence',
      );
    else if (may && hasPassed(2 * settings.electionTimeout, putOff, move))
      demand(++overdue <= 2, 'an election begins after two timeouts of silence');
  }

  function asking({ sent, node, state }: Move): void {
    for (const { to, body } of sent) {
      if (body.type !== 'vote' && body.type !== 'pre-vote') continue;
      demand(to !== node && state.members.includes(to), 'only the other members are asked for votes');
      demand(body.term === ballot?.term, 'votes are asked for in the election under way');
      demand(
        (body.transfer === true) === (body.type === 'vote' && isTransfer),
        'a candidate says truly whether its leader has asked it to stand',
      );
    }
  }
}
