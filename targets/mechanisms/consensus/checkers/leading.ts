/** What a leader sends to whom and when, what it commits, and when it steps down (Raft paper 5.3 and 5.4.2; thesis 6.2 and 10.2.2). */

import { hasPassed, mayHavePassed, never } from '../../parts/rules.ts';
import type { Append } from '../messages.ts';
import type { Shown } from '../view.ts';
import type { Follower, Reign } from './followers.ts';
import { endOfTerm, type Move, ofMajority, type Rule, type Surroundings, termAt } from './move.ts';

export function leading({ settings, demand }: Surroundings, reign: Reign): Rule {
  const { heartbeat, electionTimeout, batchGap, maxBatch } = settings;
  const { followers } = reign;
  return (move) => {
    const { before, state, timer } = move;
    if (state.term > before.term) return;
    if (timer === 'heartbeat' || state.role !== 'leader') staying(move);
    if (state.role !== 'leader') return;
    demand(state.leader === move.node, 'a leader names itself');
    committing(move);
    for (const { to, body } of move.sent) {
      if (body.type !== 'append' && body.type !== 'install') continue;
      const follower = followers.get(to);
      if (follower === undefined) demand(false, 'the log goes only to members, and to who joins or leaves');
      else if (body.type === 'append') append(move, follower, body);
      else install(move, follower);
    }
    for (const [peer, follower] of followers) if (state.members.includes(peer)) owing(move, follower);
    demand(state.members.includes(move.node) || !state.membersSettled, 'a leader that has left steps down');
  };

  function staying(move: Move): void {
    const { state, node } = move;
    if (!state.members.includes(node) && state.membersSettled) return;
    const isAlone = (passed: typeof hasPassed): boolean =>
      settings.checkQuorum &&
      ofMajority(state, (member) =>
        Number(member === node || !passed(electionTimeout, followers.get(member)?.heard ?? never, move)),
      ) === 0;
    demand(
      state.role === 'leader' ? !isAlone(hasPassed) : isAlone(mayHavePassed),
      'a leader steps down just when it has heard no majority for an election timeout',
    );
  }

  function committing({ before, state, node, timer }: Move): void {
    if (state.commit === before.commit && state.commit === state.lastIndex) return;
    const stored = ofMajority(before, (member) =>
      member === node ? state.durable : (followers.get(member)?.match ?? 0),
    );
    const isOwn = termAt(state, stored) === state.term;
    if (state.commit > before.commit)
      demand(
        state.commit <= stored && state.commitTerm === state.term,
        'a leader commits entries of its term that a majority has on disk',
      );
    // Who has left may have been the one that was waited for: that shows with the next news.
    if (isOwn && (before.membersSettled || timer === 'heartbeat'))
      demand(state.commit >= stored, 'what a majority has on disk is committed at once');
  }

  function append(move: Move, follower: Follower, { prev, prevTerm, entries, commit, round }: Append): void {
    const { before, state } = move;
    const isCut = follower.next < state.firstIndex;
    demand(
      isCut ? prev === 0 && entries.length === 0 : prev === follower.next - 1 && prevTerm === termAt(state, prev),
      'a follower is sent what comes behind the entries that it is believed to have',
    );
    demand(
      (commit === state.commit || (move.timer === 'heartbeat' && commit === before.commit)) &&
        round >= reign.roundBefore,
      'a leader tells what it has committed, and its latest round',
    );
    const [first] = entries;
    if (first === undefined) {
      const isNews =
        round > reign.roundBefore || before.role !== 'leader' || state.membersSettled !== before.membersSettled;
      demand(
        isNews || (move.timer === 'heartbeat' && mayHavePassed(heartbeat / 2, follower.told, move)),
        'who has just heard the leader gets no heartbeat',
      );
    } else {
      demand(
        mayHavePassed(Math.max(batchGap, follower.isBusy ? 2 * heartbeat : 0), follower.batch, move),
        'one batch is under way at a time, and they are as far apart as the setting says',
      );
      const size = (log: Shown): number => Math.min(maxBatch, endOfTerm(log, first.term) - prev);
      demand(
        first.index === prev + 1 && entries.length >= size(before) && entries.length <= size(state),
        'a batch has what waits of one term, up to its limit',
      );
      follower.batch = move;
      follower.isBusy = true;
    }
    follower.told = move;
  }

  function install(move: Move, follower: Follower): void {
    demand(
      follower.next < move.state.firstIndex && mayHavePassed(electionTimeout, follower.install, move),
      'a snapshot goes to who lacks what is cut, and again after an election timeout',
    );
    follower.install = move;
  }

  function owing(move: Move, follower: Follower): void {
    const { next, isBusy, told, batch } = follower;
    const { firstIndex, lastIndex } = move.state;
    const isBeat = move.timer === 'heartbeat';
    if (isBeat || move.before.role !== 'leader')
      demand(!hasPassed(heartbeat / 2, told, move), 'every member hears the leader at each heartbeat');
    if (reign.round > reign.roundBefore) demand(told === move, 'every member is told of a new round');
    if (next > lastIndex) return;
    if (next < firstIndex) {
      if (isBeat || follower === reign.answered)
        demand(!hasPassed(electionTimeout, follower.install, move), 'who lacks what is cut gets a snapshot');
    } else if (isBeat || (!isBusy && (batchGap === 0 || follower === reign.answered))) {
      demand(
        !hasPassed(Math.max(batchGap, isBusy ? 2 * heartbeat : 0), batch, move),
        'entries are sent as soon as a follower is ready, and again after two heartbeats',
      );
    }
  }
}
