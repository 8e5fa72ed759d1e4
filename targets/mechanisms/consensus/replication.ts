/**
 * The leader's work: sending its log, counting replicas, and stepping down when it hears no majority.
 *
 * Each follower has one batch under way at a time. While it waits for the answer, proposals come
 * together into the next one, which is why the load sets the size of a batch.
 */
import type { Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { applyCommitted } from './apply.ts';
import { beginRound, noLease, renewLease } from './lease.ts';
import { marks } from './marks.ts';
import { considerLearner, dismissLearners, settleChange } from './membership.ts';
import type { Append, AppendReply, Entry, Install, InstallReply } from './messages.ts';
import { serveReads } from './reads.ts';
import {
  confirmedRound,
  type Leadership,
  note,
  type Progress,
  progressOf,
  quorumOf,
  type Replica,
  reachedBy,
  send,
} from './replica.ts';
import { follow } from './roles.ts';
import { considerSuccessor, dismissSuccessor } from './transfer.ts';

/** The election is won. */
export function lead(replica: Replica): void {
  const { environment, log, settings, term } = replica;
  const progress = replica.members.peers.map((peer) => beginning(replica, peer, 0));
  replica.role = 'leader';
  replica.leader = environment.self;
  replica.campaign = undefined;
  const leadership: Leadership = {
    commitBefore: replica.commit,
    firstIndex: settings.commitOnlyOwnTerm ? log.last + 1 : 0,
    progress,
    voters: progress,
    learners: new Map(),
    said: undefined,
    round: 0,
    confirmed: 0,
    reads: [],
    lease: noLease(),
    successor: undefined,
    proposals: new Map(),
  };
  replica.leadership = leadership;
  note(replica, 'leader', { term });
  // Entries of earlier terms become committed with this one, never by themselves.
  if (settings.commitOnlyOwnTerm) appendOwn(replica, { index: log.last + 1, term, command: null });
  broadcast(replica);
  environment.timers.set('heartbeat', settings.heartbeat, () => beat(replica, leadership));
}

/** @param since the first round whose answers count */
export function beginning({ environment, log }: Replica, peer: NodeId, since: number): Progress {
  const now = environment.clock.monotonic();
  return {
    peer,
    since,
    next: log.last + 1,
    match: 0,
    // As if just heard: a new leader has an election timeout to gather its majority.
    heardAt: now,
    round: 0,
    sentAt: undefined,
    batchAt: now,
    saidAt: Number.NEGATIVE_INFINITY,
    installAt: Number.NEGATIVE_INFINITY,
  };
}

export function appendOwn(replica: Replica, entry: Entry): void {
  replica.log.push(entry);
  replica.storage.append([entry]);
  replica.environment.metrics.set('consensus_log_size_bytes', replica.storage.bytes);
}

function beat(replica: Replica, leadership: Leadership): void {
  const { environment, settings } = replica;
  const now = environment.clock.monotonic();
  if (settings.checkQuorum) {
    let heard = replica.members.counts ? 1 : 0;
    for (const progress of leadership.voters) if (now - progress.heardAt < settings.electionTimeout) heard++;
    if (heard < quorumOf(replica)) {
      environment.mark(marks.alone);
      follow(replica, replica.term, null);
      return;
    }
  }
  environment.timers.set('heartbeat', settings.heartbeat, () => beat(replica, leadership));
  // Whether or not anything is lost underway, a batch without an answer for two heartbeats goes again.
  for (const progress of leadership.progress) {
    if (progress.sentAt !== undefined && now - progress.sentAt >= 2 * settings.heartbeat) progress.sentAt = undefined;
  }
  // Reads wait for a round: one whose messages were lost is begun again.
  const isRound = leadership.reads.length > 0 || settings.leaseReads;
  if (isRound) beginRound(replica, leadership);
  const quiet = isRound ? now : now - settings.heartbeat / 2;
  for (const progress of leadership.progress) {
    sendAppend(replica, leadership, progress, progress.saidAt <= quiet);
  }
  advanceCommit(replica);
  dismissLearners(replica, leadership);
  dismissSuccessor(replica, leadership);
}

/** To every follower: what it lacks, or a heartbeat. */
export function broadcast(replica: Replica): void {
  sendToAll(replica, true);
}

/** Sends what followers lack to those that are ready for it, and nothing to the others. */
export function pushEntries(replica: Replica): void {
  sendToAll(replica, false);
}

function sendToAll(replica: Replica, heartbeat: boolean): void {
  const { leadership } = replica;
  if (leadership === undefined) return;
  for (const progress of leadership.progress) sendAppend(replica, leadership, progress, heartbeat);
}

function sendAppend(replica: Replica, leadership: Leadership, progress: Progress, heartbeat: boolean): void {
  if (!heartbeat && progress.next > replica.log.last) return;
  const { log, settings, environment } = replica;
  const { peer } = progress;
  const now = environment.clock.monotonic();
  if (progress.next <= log.base) {
    if (now - progress.installAt >= settings.electionTimeout) {
      progress.installAt = now;
      const { term, snapshot: image } = replica;
      const install: Install = { type: 'install', term, image, round: leadership.round };
      send(replica, peer, install);
    }
    if (!heartbeat) return;
    progress.saidAt = now;
    sendEntries(replica, peer, leadership, 0, none);
    return;
  }
  let entries = none;
  if (progress.sentAt === undefined && progress.next <= log.last) {
    const early = settings.batchGap - (now - progress.batchAt);
    if (early > 0) {
      sendLater(replica, leadership, progress, early);
    } else {
      entries = log.batch(progress.next, settings.maxBatch);
      progress.sentAt = now;
      progress.batchAt = now;
    }
  }
  if (!heartbeat && entries.length === 0) return;
  progress.saidAt = now;
  sendEntries(replica, peer, leadership, progress.next - 1, entries);
}

/** The timer is cancelled when this leads no more, or the peer has left. */
function sendLater(replica: Replica, leadership: Leadership, progress: Progress, after: Nanos): void {
  replica.environment.timers.set(`batch:${progress.peer}`, after, () =>
    sendAppend(replica, leadership, progress, false),
  );
}

/** Of a heartbeat. */
const none: readonly Entry[] = Object.freeze([]);

/**
 * Followers mostly lack the same, and then they get the same message: a leader's own log only ever grows, so where the
 * entries begin and how many they are says which they are.
 */
function sendEntries(
  replica: Replica,
  peer: NodeId,
  leadership: Leadership,
  prev: number,
  entries: readonly Entry[],
): void {
  const { term, commit, log } = replica;
  const { round, said } = leadership;
  const same =
    said !== undefined &&
    said.prev === prev &&
    said.entries.length === entries.length &&
    said.commit === commit &&
    said.round === round;
  if (same) {
    send(replica, peer, said);
    return;
  }
  const prevTerm = log.termAt(prev) ?? 0;
  const message: Append = { type: 'append', term, prev, prevTerm, entries, commit, round };
  leadership.said = message;
  send(replica, peer, message);
}

export function onReply(replica: Replica, from: NodeId, message: AppendReply | InstallReply): void {
  const { leadership } = replica;
  if (message.term > replica.term) {
    follow(replica, message.term, null);
    return;
  }
  if (leadership === undefined || message.term < replica.term) return;
  const progress = progressOf(leadership, from);
  if (progress === undefined || message.round < progress.since) return;
  progress.heardAt = replica.environment.clock.monotonic();
  if (message.type === 'install-reply') progress.installAt = Number.NEGATIVE_INFINITY;
  else progress.round = Math.max(progress.round, message.round);
  if ('match' in message) advance(replica, progress, message.match);
  else if (message.prev === progress.next - 1) backtrack(replica, progress, message.hint, message.hintTerm);
  // It may have committed that it leaves.
  if (replica.leadership === undefined) return;
  confirmRound(replica, leadership);
  renewLease(replica, leadership);
  considerSuccessor(replica, leadership);
  considerLearner(replica, leadership, progress);
  if (leadership.progress.includes(progress)) sendAppend(replica, leadership, progress, false);
}

function advance(replica: Replica, progress: Progress, match: number): void {
  if (match <= progress.match) return;
  progress.match = Math.min(match, replica.log.last);
  if (progress.match >= progress.next) {
    progress.next = progress.match + 1;
    progress.sentAt = undefined;
  }
  advanceCommit(replica);
}

/** Skips a whole term at a time (paper, end of 5.3). */
function backtrack({ log }: Replica, progress: Progress, hint: number, hintTerm: number): void {
  const shared = log.lastOfTerm(hintTerm);
  const next = shared > 0 && shared < progress.next ? shared + 1 : hint;
  progress.next = Math.max(1, Math.min(progress.next - 1, next));
  // A disk that keeps its promises never lets a follower lack what it acknowledged.
  progress.match = Math.min(progress.match, progress.next - 1);
  progress.sentAt = undefined;
}

/** The rule of figure 8: replicas are counted for entries of the leader's own term only. */
export function advanceCommit(replica: Replica): void {
  const { leadership, storage, log, members } = replica;
  if (leadership === undefined) return;
  const own = members.counts ? Math.min(storage.durableIndex, log.last) : 0;
  const quorum = quorumOf(replica);
  // Most answers come before a majority has the entry, or after: they are many, and this costs them least.
  let beyond = own > replica.commit ? 1 : 0;
  for (const { match } of leadership.voters) if (match > replica.commit) beyond++;
  if (beyond < quorum) return;
  const matches = members.counts ? [own] : [];
  for (const { match } of leadership.voters) matches.push(match);
  const index = reachedBy(matches, quorum);
  if (replica.settings.commitOnlyOwnTerm && log.termAt(index) !== replica.term) return;
  if (replica.commit + 1 < leadership.firstIndex) replica.environment.mark(marks.inherited);
  const changed = replica.commit < members.current.index && members.current.index <= index;
  replica.commit = index;
  applyCommitted(replica);
  serveReads(replica);
  if (changed) settleChange(replica, leadership);
}

function confirmRound(replica: Replica, leadership: Leadership): void {
  if (leadership.reads.length === 0) return;
  leadership.confirmed = Math.max(leadership.confirmed, confirmedRound(replica, leadership));
  serveReads(replica);
  // Reads that came while a round was under way share the next one.
  if (leadership.confirmed === leadership.round && leadership.reads.some(({ round }) => round > leadership.round)) {
    leadership.round++;
    broadcast(replica);
  }
}

export function confirmSoon(replica: Replica, leadership: Leadership): void {
  if (leadership.round !== leadership.confirmed && leadership.reads.length > 1) return;
  leadership.round++;
  broadcast(replica);
}
