/**
 * A node whose disk is empty. Either all of them are new, or this one has lost what it promised: votes, and entries that others count
 * on. So it takes over the log like any replica, and votes only when it has heard from all others and has all that they may have
 * acknowledged.
 */
import type { NodeId } from '../../../harness/core/model/types.ts';
import { type Member, send } from './member.ts';
import type { Join, Welcome } from './messages.ts';

export function join(member: Member): void {
  const { environment, settings, others, welcomes, log, life } = member;
  if (log.pledge.belongs) return;
  for (const node of others) if (!welcomes.has(node)) send(member, node, { type: 'join', life });
  environment.timers.set('join', settings.heartbeatMs * 1e6, () => join(member));
  const isNew = log.length === 0 && [...welcomes.values()].every(({ length }) => length === 0);
  if (isNew) belong(member, Number.POSITIVE_INFINITY);
}

export function onJoin(member: Member, from: NodeId, { life }: Join): void {
  const { log } = member;
  send(member, from, { type: 'welcome', life, epoch: log.pledge.epoch, length: log.length });
}

export function onWelcome(member: Member, from: NodeId, { life, epoch, length }: Welcome): void {
  if (life === member.life) member.welcomes.set(from, { epoch, length });
}

/** @param epoch of the primary whose whole log is here */
export function belong(member: Member, epoch: number): void {
  const { log, welcomes, others, environment } = member;
  if (log.pledge.belongs || welcomes.size < others.length) return;
  // A vote that it has forgotten was given in one of these.
  const latest = Math.max(log.pledge.epoch, ...[...welcomes.values()].map((one) => one.epoch));
  if (epoch < latest) return;
  environment.note('joined', { position: log.length });
  log.promise({ epoch: latest, belongs: true }, () => {});
}
