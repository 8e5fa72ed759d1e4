/**
 * Reads without a log entry (ReadIndex, Raft thesis 6.4). The leader answers from its own state once two conditions
 * hold:
 *
 * - A majority has acknowledged a heartbeat round that started after the read arrived, so the leader has not been
 * deposed.
 * - An entry of its own term is committed, so it knows everything that its predecessors committed.
 */
import { hasLease } from './lease.ts';
import type { Answer } from './messages.ts';
import type { Replica } from './replica.ts';
import { confirmSoon } from './replication.ts';

export function onRead(replica: Replica, key: string, reply: (answer: Answer) => void): void {
  const { leadership, settings, machine } = replica;
  if (leadership === undefined) {
    reply({ ok: false, error: 'not-leader', leader: replica.leader });
    return;
  }
  if (!settings.readIndex || hasLease(replica, leadership)) {
    reply({ ok: true, value: machine.read(key) });
    return;
  }
  leadership.reads.push({ key, round: leadership.round + 1, reply });
  // A single-node cluster needs no confirmation.
  if (replica.members.counts && replica.members.majority === 1) leadership.confirmed = ++leadership.round;
  else confirmSoon(replica, leadership);
  serveReads(replica);
}

export function serveReads(replica: Replica): void {
  const { leadership, machine } = replica;
  if (leadership === undefined || replica.applied < leadership.firstIndex) return;
  if (leadership.reads.length === 0) return;
  const { confirmed, reads } = leadership;
  leadership.reads = reads.filter(({ round }) => round > confirmed);
  for (const { key, round, reply } of reads) if (round <= confirmed) reply({ ok: true, value: machine.read(key) });
}
