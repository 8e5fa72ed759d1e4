/**
 * Reads under a lease (Raft thesis, 6.4.1): for an election timeout after the beginning of a heartbeat round that a majority has
 * answered, nobody else can lead, since whoever has just heard a leader votes for no other. So the leader reads without asking anybody.
 *
 * It is a promise about time, and each side keeps it by its own clock, which may run a little faster than that of others but never jump.
 */
import type { Nanos } from '../../../harness/core/model/types.ts';
import { confirmedRound, type Leadership, type Replica } from './replica.ts';

export interface Lease {
  until: Nanos;
  /** Rounds that no majority has answered yet, with the time at which each began. */
  readonly rounds: { readonly round: number; readonly at: Nanos }[];
  /** A successor was told to stand for election at once: the others vote for it whomever they have heard, so there is no lease any more. */
  isOver: boolean;
}

export const noLease = (): Lease => ({ until: Number.NEGATIVE_INFINITY, rounds: [], isOver: false });

/** What a leader leaves of the others' patience, for clocks that differ in rate. */
const margin = 0.9;

const timeOf = ({ settings, environment: { clock } }: Replica): Nanos =>
  settings.monotonicLease ? clock.monotonic() : clock.now();

/** Before the round's messages are sent: others count from when they hear them. */
export function beginRound(replica: Replica, leadership: Leadership): void {
  leadership.round++;
  if (replica.settings.leaseReads) leadership.lease.rounds.push({ round: leadership.round, at: timeOf(replica) });
}

export function renewLease(replica: Replica, leadership: Leadership): void {
  const { lease } = leadership;
  if (lease.rounds.length === 0) return;
  const confirmed = confirmedRound(replica, leadership);
  for (let [first] = lease.rounds; first !== undefined && first.round <= confirmed; [first] = lease.rounds) {
    lease.until = first.at + margin * replica.settings.electionTimeout;
    lease.rounds.shift();
  }
}

/** Whether the leader may read from its own state. Before an entry of its term is committed it may not know what others have committed. */
export function hasLease(replica: Replica, { lease, firstIndex }: Leadership): boolean {
  const { settings, applied } = replica;
  if (applied < firstIndex || (lease.isOver && settings.leaseEndsWithTransfer)) return false;
  return settings.leaseReads && timeOf(replica) < lease.until;
}
