/**
 * Rules for what a leader sends, what it commits and when it steps down (Raft paper 5.3, 5.4.2; thesis 6.2, 10.2.2).
 */

import { hasPassed, mayHavePassed, never } from '../../parts/rules.ts';
import type { Append } from '../messages.ts';
import type { ReplicaState } from '../view.ts';
import type { Follower, LeaderState } from './followers.ts';
import { endOfTerm, majorityValue, type RaftContext, type RaftStep, type Rule, termAt } from './step.ts';

export function replicationRule({ settings, demand }: RaftContext, leader: LeaderState): Rule {
  const { heartbeat, electionTimeout, batchGap, maxBatch } = settings;
  const { followers } = leader;
  return (step) => {
    const { before, state, timer } = step;
    if (state.term > before.term) return;
    if (timer === 'heartbeat' || state.role !== 'leader') checkQuorum(step);
    if (state.role !== 'leader') return;
    demand(state.leader === step.node, 'a leader reports itself as the leader');
    checkCommit(step);
    for (const { to, body } of step.sent) {
      if (body.type !== 'append' && body.type !== 'install') continue;
      const follower = followers.get(to);
      if (follower === undefined) demand(false, 'entries go only to members and to nodes that are joining or leaving');
      else if (body.type === 'append') append(step, follower, body);
      else install(step, follower);
    }
    for (const [peer, follower] of followers) if (state.members.includes(peer)) checkOverdue(step, follower);
    demand(
      state.members.includes(step.node) || !state.membersSettled,
      'a leader steps down once its removal is committed',
    );
  };

  function checkQuorum(step: RaftStep): void {
    const { state, node } = step;
    if (!state.members.includes(node) && state.membersSettled) return;
    const isAlone = (passed: typeof hasPassed): boolean =>
      settings.checkQuorum &&
      majorityValue(state, (member) =>
        Number(member === node || !passed(electionTimeout, followers.get(member)?.heard ?? never, step)),
      ) === 0;
    demand(
      state.role === 'leader' ? !isAlone(hasPassed) : isAlone(mayHavePassed),
      'a leader steps down if and only if no majority has replied for an election timeout',
    );
  }

  function checkCommit({ before, state, node, timer }: RaftStep): void {
    if (state.commit === before.commit && state.commit === state.lastIndex) return;
    const stored = majorityValue(before, (member) =>
      member === node ? state.durable : (followers.get(member)?.match ?? 0),
    );
    const isOwn = termAt(state, stored) === state.term;
    if (state.commit > before.commit)
      demand(
        state.commit <= stored && state.commitTerm === state.term,
        'a leader commits only entries of its own term that are durable on a majority',
      );
    // A removed member may have been the one blocking the commit. The leader notices that at the next event.
    if (isOwn && (before.membersSettled || timer === 'heartbeat'))
      demand(state.commit >= stored, 'an entry that is durable on a majority is committed immediately');
  }

  function append(step: RaftStep, follower: Follower, { prev, prevTerm, entries, commit, round }: Append): void {
    const { before, state } = step;
    const isCompacted = follower.next < state.firstIndex;
    demand(
      isCompacted ? prev === 0 && entries.length === 0 : prev === follower.next - 1 && prevTerm === termAt(state, prev),
      'AppendEntries starts at the next index of the follower',
    );
    demand(
      (commit === state.commit || (step.timer === 'heartbeat' && commit === before.commit)) &&
        round >= leader.roundBefore,
      "AppendEntries carries the leader's commit index and latest round",
    );
    const [first] = entries;
    if (first === undefined) {
      const hasUpdate =
        round > leader.roundBefore || before.role !== 'leader' || state.membersSettled !== before.membersSettled;
      demand(
        hasUpdate || (step.timer === 'heartbeat' && mayHavePassed(heartbeat / 2, follower.contacted, step)),
        'a follower that was just contacted gets no heartbeat',
      );
    } else {
      demand(
        mayHavePassed(Math.max(batchGap, follower.isBusy ? 2 * heartbeat : 0), follower.batch, step),
        'one batch is in flight at a time, and batches are at least `batchMs` apart',
      );
      const size = (log: ReplicaState): number => Math.min(maxBatch, endOfTerm(log, first.term) - prev);
      demand(
        first.index === prev + 1 && entries.length >= size(before) && entries.length <= size(state),
        'a batch contains all pending entries of one term, up to `maxBatch`',
      );
      follower.batch = step;
      follower.isBusy = true;
    }
    follower.contacted = step;
  }

  function install(step: RaftStep, follower: Follower): void {
    demand(
      follower.next < step.state.firstIndex && mayHavePassed(electionTimeout, follower.install, step),
      'a snapshot goes only to a follower that needs compacted entries, at most once per election timeout',
    );
    follower.install = step;
  }

  function checkOverdue(step: RaftStep, follower: Follower): void {
    const { next, isBusy, contacted, batch } = follower;
    const { firstIndex, lastIndex } = step.state;
    const isBeat = step.timer === 'heartbeat';
    if (isBeat || step.before.role !== 'leader')
      demand(!hasPassed(heartbeat / 2, contacted, step), 'every member is contacted in each heartbeat interval');
    if (leader.round > leader.roundBefore) demand(contacted === step, 'every member is notified of a new round');
    if (next > lastIndex) return;
    if (next < firstIndex) {
      if (isBeat || follower === leader.answered)
        demand(
          !hasPassed(electionTimeout, follower.install, step),
          'a follower that needs compacted entries gets a snapshot',
        );
    } else if (isBeat || (!isBusy && (batchGap === 0 || follower === leader.answered))) {
      demand(
        !hasPassed(Math.max(batchGap, isBusy ? 2 * heartbeat : 0), batch, step),
        'entries are sent as soon as a follower is ready, and resent after two heartbeats',
      );
    }
  }
}
