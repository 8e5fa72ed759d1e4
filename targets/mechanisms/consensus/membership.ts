/**
 * Changes of who belongs to the cluster, as the leader makes them: one server at a time (Raft thesis, 4.1), which needs no
 * phase in which two configurations rule together, since any majorities of two that differ by one server meet.
 *
 * That is true of neighbours only. So a change waits until the one before is committed, and until the
 * leader has committed an entry of its own term, for before that it may not know of a change that is under way elsewhere
 * (Ongaro, "bug in single-server membership changes", raft-dev, 2015).
 */
import type { NodeId } from '../../../harness/core/model/types.ts';
import { marks } from './marks.ts';
import type { Answer, Change, Entry } from './messages.ts';
import { type Leadership, type Learner, note, type Progress, progressOf, type Replica } from './replica.ts';
import { appendOwn, beginning, broadcast, pushEntries } from './replication.ts';
import { follow } from './roles.ts';

export function onChange(replica: Replica, { op, node }: Change, reply: (answer: Answer) => void): void {
  const { leadership, members, settings, commit, environment } = replica;
  const refuse = (because: string): void => reply({ ok: false, error: 'no-change', because });
  if (leadership === undefined) {
    reply({ ok: false, error: 'not-leader', leader: replica.leader });
    return;
  }
  const { current } = members;
  const settled = current.index <= commit;
  if (settings.changeAfterOwnCommit && commit < leadership.firstIndex) {
    refuse('no entry of this term is committed yet');
  } else if (settings.oneChangeAtATime && (!settled || leadership.learners.size > 0)) {
    refuse('another change is under way');
  } else if (leadership.learners.has(node)) {
    refuse(`${node} is catching up already`);
  } else if (members.includes(node) === (op === 'join')) {
    // What it says is true of a committed configuration only.
    if (settled) reply({ ok: true, value: current.members });
    else refuse('that change is under way');
  } else if (op === 'leave') {
    if (current.members.length === 1) refuse('nobody would be left');
    else
      configure(
        replica,
        leadership,
        current.members.filter((member) => member !== node),
        reply,
      );
  } else if (environment.nodes.includes(node)) {
    teach(replica, leadership, node, reply);
  } else {
    refuse(`there is no node ${node}`);
  }
}

/** A node that is to join gets the log before its voice counts: an empty log in the quorum would hold up all others. */
function teach(replica: Replica, leadership: Leadership, node: NodeId, reply: (answer: Answer) => void): void {
  leadership.round++;
  const anew = beginning(replica, node, leadership.round);
  // Who has left may still be sent the log.
  forget(replica, leadership, node);
  leadership.progress = [...leadership.progress, anew];
  const goalAt = replica.environment.clock.monotonic();
  leadership.learners.set(node, { round: 1, goal: replica.log.last, goalAt, reply });
  note(replica, 'learner', { node });
  broadcast(replica);
}

/** A learner has answered. It may join when it has caught up in a round that was no longer than an election timeout. */
export function considerLearner(replica: Replica, leadership: Leadership, { peer: node, match }: Progress): void {
  const learner = leadership.learners.get(node);
  if (learner === undefined || match < learner.goal) return;
  const now = replica.environment.clock.monotonic();
  if (now - learner.goalAt >= replica.settings.electionTimeout) {
    learner.round++;
    learner.goal = replica.log.last;
    learner.goalAt = now;
    return;
  }
  const { current } = replica.members;
  // Only a leader without the prevention has changed them meanwhile.
  leadership.learners.delete(node);
  const joined = replica.environment.nodes.filter((one) => one === node || current.members.includes(one));
  configure(replica, leadership, joined, learner.reply);
}

/** Rounds that a learner may take, and election timeouts without any progress, until it is given up. */
const patience = 10;

export function dismissLearners(replica: Replica, leadership: Leadership): void {
  const now = replica.environment.clock.monotonic();
  const limit = patience * replica.settings.electionTimeout;
  for (const [node, learner] of leadership.learners) {
    if (learner.round <= patience && now - learner.goalAt < limit) continue;
    leadership.learners.delete(node);
    forget(replica, leadership, node);
    learner.reply({ ok: false, error: 'no-change', because: whyNot(node, learner) });
  }
}

const whyNot = (node: NodeId, { round }: Learner): string =>
  round > patience ? `${node} did not catch up in ${patience} rounds` : `${node} does not get the log`;

function configure(
  replica: Replica,
  leadership: Leadership,
  members: readonly NodeId[],
  reply: (answer: Answer) => void,
): void {
  const { log, term, environment } = replica;
  const entry: Entry = { index: log.last + 1, term, command: { op: 'members', members } };
  leadership.proposals.set(entry.index, {
    ...{ term, at: environment.clock.monotonic() },
    reply: (answer) => reply(answer.ok ? { ok: true, value: members } : answer),
  });
  appendOwn(replica, entry);
  // In force at once. Who leaves is sent the log on, so that it learns of it.
  replica.members.note(entry);
  leadership.voters = replica.members.peers.map((peer) => progressOf(leadership, peer) as Progress);
  note(replica, 'members', { members });
  pushEntries(replica);
}

/** The configuration in force has been committed: who has left it is told so, and then no more. */
export function settleChange(replica: Replica, leadership: Leadership): void {
  const { members, environment } = replica;
  environment.mark(marks.changed);
  broadcast(replica);
  for (const { peer } of leadership.progress) {
    if (!members.includes(peer) && !leadership.learners.has(peer)) forget(replica, leadership, peer);
  }
  if (members.counts) return;
  environment.mark(marks.left);
  follow(replica, replica.term, null);
}

function forget(replica: Replica, leadership: Leadership, node: NodeId): void {
  leadership.progress = leadership.progress.filter(({ peer }) => peer !== node);
  replica.environment.timers.cancel(`batch:${node}`);
}
