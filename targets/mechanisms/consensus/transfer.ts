/**
 * A leader hands over before it is stopped, so that nobody has to miss it first (Raft thesis, 3.10): it takes no more proposals, brings the
 * follower that has most of its log up to date, and tells it to stand for election at once. Where that comes to nothing it leads on.
 */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { stand } from './election.ts';
import { marks } from './marks.ts';
import type { TakeOver } from './messages.ts';
import { type Leadership, note, type Progress, progressOf, type Replica, send } from './replica.ts';

/** An operator's command: `{ handOver: true }`. */
export function handOver(replica: Replica): Json {
  const { leadership, environment, settings } = replica;
  const [first, ...others] = leadership?.voters ?? [];
  if (leadership === undefined || first === undefined) return {};
  const { peer } = others.reduce((best: Progress, one) => (one.match > best.match ? one : best), first);
  leadership.successor = { node: peer, until: environment.clock.monotonic() + settings.electionTimeout };
  note(replica, 'hands over', { to: peer });
  considerSuccessor(replica, leadership);
  return { handOver: peer };
}

/** It may stand when it has the whole log. */
export function considerSuccessor(replica: Replica, leadership: Leadership): void {
  const { successor, lease } = leadership;
  if (successor === undefined || successor.isTold === true) return;
  if (progressOf(leadership, successor.node)?.match !== replica.log.last) return;
  successor.isTold = true;
  // For good: the message may arrive at any time of this term.
  lease.isOver = true;
  send(replica, successor.node, { type: 'take-over', term: replica.term });
}

export function dismissSuccessor({ environment }: Replica, leadership: Leadership): void {
  const { successor } = leadership;
  if (successor !== undefined && environment.clock.monotonic() >= successor.until) leadership.successor = undefined;
}

export function onTakeOver(replica: Replica, _from: NodeId, { term }: TakeOver): void {
  if (term !== replica.term || replica.role !== 'follower') return;
  replica.environment.mark(marks.handedOver);
  stand(replica, true);
}
