/**
 * Who is primary: whoever a majority chooses for the next epoch. Nobody chooses while the last primary may still believe that it leads
 * (its lease), nor one whose log lacks something that is in the voter's.
 */
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Campaign } from './member.ts';
import { leaseOf, type Member, majorityOf, send } from './member.ts';
import type { Stand, Vote } from './messages.ts';
import { lead, resign } from './primary.ts';

/** Looks every now and then, and never at the same moments as the others, so that not all stand at once. */
export function awaitElection(member: Member): void {
  const { timers, random } = member.environment;
  timers.set('election', leaseOf(member) * (0.3 + random.unit() / 2), () => {
    // A little later than it might: the others have to miss the primary too.
    if (member.reign === undefined && member.log.pledge.belongs && !hasPrimary(member, 1.15)) {
      const epoch = member.log.pledge.epoch + 1;
      if (member.settings.elected) stand(member, true);
      else enter(member, epoch, () => lead(member));
    }
    awaitElection(member);
  });
}

const hasPrimary = (member: Member, leases = 1): boolean =>
  member.environment.clock.monotonic() - member.heardAt < leases * leaseOf(member);

/** Goes on to a later epoch, in which nobody leads yet. A node votes only as it does so, and therefore once in an epoch. */
export function enter(member: Member, epoch: number, durable: () => void = () => {}): void {
  resign(member);
  member.primary = null;
  member.campaign = undefined;
  member.log.promise({ epoch, belongs: member.log.pledge.belongs }, () => {
    if (member.log.pledge.epoch === epoch) durable();
  });
}

function stand(member: Member, trial: boolean): void {
  const { log, environment, others } = member;
  const { self, clock } = environment;
  const epoch = log.pledge.epoch + 1;
  const ask = (): void => {
    member.campaign = { trial, epoch, at: clock.monotonic(), votes: new Set() };
    const message: Stand = { type: 'stand', trial, epoch, length: log.length, lastEpoch: log.epochAt(log.length) };
    for (const node of others) send(member, node, message);
    count(member, self);
  };
  if (trial) ask();
  else enter(member, epoch, ask);
}

export function onStand(member: Member, from: NodeId, message: Stand): void {
  const { log, environment } = member;
  const { epoch, belongs } = log.pledge;
  const isFree = message.epoch > epoch;
  const granted = belongs && isFree && !hasPrimary(member) && !isLeading(member) && hasAllOf(member, message);
  const answer = (): void =>
    send(member, from, { type: 'vote', trial: message.trial, epoch: message.epoch, granted: true });
  if (!granted) send(member, from, { type: 'vote', trial: message.trial, epoch, granted: false });
  else if (message.trial) answer();
  else {
    member.heardAt = environment.clock.monotonic();
    enter(member, message.epoch, answer);
  }
}

const isLeading = ({ reign, settings }: Member): boolean => reign !== undefined && settings.fenced;

const hasAllOf = ({ log }: Member, { length, lastEpoch }: Stand): boolean => {
  const own = log.epochAt(log.length);
  return lastEpoch > own || (lastEpoch === own && length >= log.length);
};

export function onVote(member: Member, from: NodeId, { trial, epoch, granted }: Vote): void {
  const { campaign } = member;
  if (granted && campaign?.trial === trial && campaign.epoch === epoch) count(member, from);
  else if (!granted && epoch > member.log.pledge.epoch) enter(member, epoch);
}

function count(member: Member, from: NodeId): void {
  const campaign = member.campaign as Campaign;
  campaign.votes.add(from);
  if (campaign.votes.size < majorityOf(member)) return;
  if (campaign.trial) stand(member, false);
  else lead(member);
}
