/**
 * The leader's work: sending its log, counting replicas, and stepping down when it hears no majority.
 *
 * Each follower has one batch under way at a time. While it waits for the answer, proposals come
 * together into the next one, which is why the load sets the size of a batch.
 */
import type { Nanos, NodeId } from '../../../harness/core/types.ts';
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
  const now = environment.clock.monotonic();
  const progress = replica.members.peers.map((peer) => beginning(replica, peer, 0));
  replica.role = 'leader';
  replica.leader = environment.self;
  replica.campaign = undefined;
  replica.leadership = {
    since: now,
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
  note(replica, 'leader', { term });
  // Entries of earlier terms become committed with this one, never by themselves.
  if (settings.commitOnlyOwnTerm) appendOwn(replica, { index: log.last + 1, term, command: null });
  broadcast(replica);
  environment.timers.set('heartbeat', settings.heartbeat, () => beat(replica));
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
    installAt: undefined,
  };
}

export function appendOwn(replica: Replica, entry: Entry): void {
  replica.log.push(entry);
  replica.storage.append([entry]);
  replica.environment.metrics.set('consensus_log_size_bytes', replica.storage.bytes);
}

function beat(replica: Replica): void {
  const { leadership, environment, settings } = replica;
  if (leadership === undefined) return;
  const now = environment.clock.monotonic();
  if (settings.checkQuorum && now - leadership.since >= settings.electionTimeout) {
    let heard = replica.members.counts ? 1 : 0;
    for (const progress of leadership.voters) if (now - progress.heardAt < settings.electionTimeout) heard++;
    if (heard < quorumOf(replica)) {
      environment.mark(marks.alone);
      follow(replica, replica.term, null);
      return;
    }
  }
  environment.timers.set('heartbeat', settings.heartbeat, () => beat(replica));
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
  if (leadership.learners.size > 0) dismissLearners(replica, leadership);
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
    if (progress.installAt === undefined || now - progress.installAt >= settings.electionTimeout) {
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

function sendLater(replica: Replica, leadership: Leadership, progress: Progress, after: Nanos): void {
  replica.environment.timers.set(`batch:${progress.peer}`, after, () => sendRest(replica, leadership, progress));
}

/** What is left, if this still leads and the peer still belongs to it. */
function sendRest(replica: Replica, leadership: Leadership, progress: Progress): void {
  if (progress.next > replica.log.last || replica.leadership !== leadership) return;
  if (leadership.progress.includes(progress)) sendAppend(replica, leadership, progress, false);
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
  const prevTerm = prev === 0 ? 0 : (log.termAt(prev) ?? 0);
  const message: Append = { type: 'append', term, prev, prevTerm, entries, commit, round };
  leadership.said = message;
  send(replica, peer, message);
}

export function onAppendReply(replica: Replica, from: NodeId, message: AppendReply): void {
  const { leadership, log } = replica;
  if (message.term > replica.term) {
    follow(replica, message.term, null);
    return;
  }
  const progress = leadership && progressOf(leadership, from);
  if (leadership === undefined || progress === undefined || message.term < replica.term) return;
  if (message.round < progress.since) return;
  progress.heardAt = replica.environment.clock.monotonic();
  if (message.round > progress.round) progress.round = message.round;
  if (message.ok) {
    if (message.match > progress.match) {
      progress.match = Math.min(message.match, log.last);
      advanceCommit(replica);
    }
    if (progress.match >= progress.next) {
      progress.next = progress.match + 1;
      progress.sentAt = undefined;
    }
  } else if (message.prev === progress.next - 1) {
    backtrack(replica, progress, message.hint, message.hintTerm);
  }
  confirmRound(replica, leadership);
  if (replica.settings.leaseReads) renewLease(replica, leadership);
  considerSuccessor(replica, leadership);
  if (leadership.learners.size > 0) considerLearner(replica, leadership, from);
  sendRest(replica, leadership, progress);
}

/** Skips a whole term at a time (paper, end of 5.3). */
function backtrack({ log }: Replica, progress: Progress, hint: number, hintTerm: number): void {
  const shared = hintTerm === 0 ? 0 : log.lastOfTerm(hintTerm);
  const next = shared > 0 && shared < progress.next ? shared + 1 : hint;
  progress.next = Math.max(1, Math.min(progress.next - 1, next));
  // A disk that keeps its promises never lets a follower lack what it acknowledged.
  progress.match = Math.min(progress.match, progress.next - 1);
  progress.sentAt = undefined;
}

export function onInstallReply(replica: Replica, from: NodeId, message: InstallReply): void {
  if (message.term > replica.term) {
    follow(replica, message.term, null);
    return;
  }
  const { leadership } = replica;
  const progress = leadership && progressOf(leadership, from);
  if (leadership === undefined || progress === undefined || message.term < replica.term) return;
  if (message.round < progress.since) return;
  progress.heardAt = replica.environment.clock.monotonic();
  progress.installAt = undefined;
  if (message.match > progress.match) progress.match = Math.min(message.match, replica.log.last);
  if (progress.match >= progress.next) {
    progress.next = progress.match + 1;
    progress.sentAt = undefined;
  }
  advanceCommit(replica);
  if (leadership.learners.size > 0) considerLearner(replica, leadership, from);
  sendRest(replica, leadership, progress);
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
  const first = leadership.reads[0];
  if (first === undefined) return;
  const quorum = quorumOf(replica);
  let confirming = replica.members.counts ? 1 : 0;
  // Its own round may not have begun: then it waits for the end of one that a heartbeat began.
  const awaited = Math.min(first.round, leadership.round);
  for (const { round } of leadership.voters) if (round >= awaited) confirming++;
  if (confirming < quorum) return;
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
