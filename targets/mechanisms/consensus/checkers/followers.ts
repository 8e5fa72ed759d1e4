/** What a leader can know of its followers, worked out from the messages of its term alone. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { type Moment, never } from '../../parts/rules.ts';
import type { AppendReply, InstallReply, Request } from '../messages.ts';
import type { Shown } from '../view.ts';
import { endOfTerm, type Move, termAt } from './move.ts';

export interface Follower {
  /** Answers to earlier rounds were given before it was asked to join. */
  readonly since: number;
  next: number;
  match: number;
  round: number;
  heard: Moment;
  /** When it was last sent anything, entries, and a snapshot that is not answered. */
  told: Moment;
  batch: Moment;
  install: Moment;
  /** The last entries are not answered. */
  isBusy: boolean;
}

export interface Reign {
  readonly followers: Map<NodeId, Follower>;
  /** The latest heartbeat round that was sent, before this step and after it. */
  roundBefore: number;
  round: number;
  /** Whose answer this step is about, where it counts. */
  answered: Follower | undefined;
  /** Who catches up to join. */
  learner: NodeId | undefined;
  hasHandedOver: boolean;
}

const followerAt = (move: Move, since: number): Follower => ({
  since,
  next: move.before.lastIndex + 1,
  match: 0,
  round: 0,
  heard: move,
  told: never,
  batch: move,
  install: never,
  isBusy: false,
});

export function beginReign(move: Move): Reign {
  const peers = move.state.members.filter((member) => member !== move.node);
  const followers = new Map(peers.map((peer) => [peer, followerAt(move, 0)]));
  return { followers, roundBefore: 0, round: 0, answered: undefined, learner: undefined, hasHandedOver: false };
}

/** Before the step is judged. */
export function learn(reign: Reign, move: Move): void {
  const { followers } = reign;
  const { heard, before, cause } = move;
  if (before.membersSettled)
    for (const peer of followers.keys())
      if (peer !== reign.learner && !before.members.includes(peer)) followers.delete(peer);
  reign.roundBefore = reign.round;
  for (const { body } of move.sent) if (body.type === 'append') reign.round = Math.max(reign.round, body.round);
  const request = cause.kind === 'request' ? (cause.body as Request) : undefined;
  if (request?.op === 'join' && move.answers.length === 0) {
    reign.learner = request.node;
    followers.set(request.node, followerAt(move, reign.round));
  }
  reign.answered = undefined;
  if (heard?.type !== 'append-reply' && heard?.type !== 'install-reply') return;
  const follower = followers.get(move.peer);
  if (follower === undefined || heard.term !== before.term || heard.round < follower.since) return;
  reign.answered = follower;
  follower.heard = move;
  hear(follower, heard, before);
}

function hear(follower: Follower, reply: AppendReply | InstallReply, log: Shown): void {
  if (reply.type === 'install-reply') follower.install = never;
  else follower.round = Math.max(follower.round, reply.round);
  if ('match' in reply) {
    follower.match = Math.max(follower.match, reply.match);
    if (follower.match < follower.next) return;
    follower.next = follower.match + 1;
  } else {
    if (reply.prev !== follower.next - 1) return;
    const end = endOfTerm(log, reply.hintTerm);
    const isShared = reply.hintTerm > 0 && termAt(log, end) === reply.hintTerm && end < follower.next;
    follower.next = Math.max(1, Math.min(reply.prev, isShared ? end + 1 : reply.hint));
    follower.match = Math.min(follower.match, follower.next - 1);
  }
  follower.isBusy = false;
}
