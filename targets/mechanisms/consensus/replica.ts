/**
 * One replica's state, all of it in one place: what the paper's figure 2 lists, and a leader's own book-keeping.
 * The other files are functions over it.
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Json, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import type { Lease } from './lease.ts';
import type { Log } from './log.ts';
import type { Members } from './members.ts';
import type { Answer, Append, Message, SnapshotImage } from './messages.ts';
import type { Settings } from './settings.ts';
import type { StateMachine } from './state-machine.ts';
import type { Storage } from './storage.ts';

export interface Replica {
  readonly environment: Environment;
  readonly settings: Settings;
  readonly members: Members;
  /** How many votes make a leader of a log without any entry; see `electorate`. */
  readonly founders: number;
  readonly log: Log;
  readonly storage: Storage;
  readonly machine: StateMachine;
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  vote: NodeId | null;
  /** Whom this replica follows; itself when it leads. */
  leader: NodeId | null;
  /** The last term in which others may count on its vote, and up to where on its log: what it has told them since it started. */
  votedIn: number;
  acknowledged: number;
  commit: number;
  applied: number;
  snapshot: SnapshotImage;
  snapshotAt: Nanos;
  /** A snapshot is being written or taken over; there is one at a time. */
  saving: boolean;
  /** When a leader was last heard; minus infinity where none was. */
  heardAt: Nanos;
  /** Since when nobody has put the next election off. */
  putOffAt: Nanos;
  /** When the election timer will look at `putOffAt` again. */
  electionTimerAt: Nanos;
  campaign: Campaign | undefined;
  leadership: Leadership | undefined;
  /** Elections begun, proposals that came to nothing: since the process started. */
  elections: number;
  failedProposals: number;
  /** Runs when the election timer is due. */
  readonly onElectionDue: () => void;
}

export interface Campaign {
  readonly kind: 'pre-vote' | 'vote';
  readonly term: number;
  readonly granted: Set<NodeId>;
}

export interface Leadership {
  /** What was known to be committed when this leadership began. */
  readonly commitBefore: number;
  /** Reads wait until this entry, the first of the term, is committed. */
  readonly firstIndex: number;
  /** Everybody who is sent the log: the other members, who is about to join, and who leaves until that is committed. */
  progress: readonly Progress[];
  /** The progress of those whose answers count. */
  voters: readonly Progress[];
  /** Those who catch up before they become members. */
  readonly learners: Map<NodeId, Learner>;
  /** What was sent last. */
  said: Append | undefined;
  /** Heartbeat rounds so far. */
  round: number;
  /** The latest round that a majority has answered. */
  confirmed: number;
  reads: PendingRead[];
  readonly lease: Lease;
  /** Who is to lead next, and until when this is tried. */
  successor: { readonly node: NodeId; readonly until: Nanos; isTold?: boolean } | undefined;
  readonly proposals: Map<number, Proposal>;
}

export interface Progress {
  readonly peer: NodeId;
  /** Answers to earlier rounds are of a former life of this member, whose disk may be gone: they count for nothing. */
  readonly since: number;
  next: number;
  match: number;
  /** When the peer last answered in this term. */
  heardAt: Nanos;
  round: number;
  /** When entries were sent that are not answered yet; one batch at a time is under way. */
  sentAt: Nanos | undefined;
  /** When entries were last sent at all, for `batchMs`. */
  batchAt: Nanos;
  /** When anything was last sent: who has just heard the leader needs no heartbeat. */
  saidAt: Nanos;
  installAt: Nanos;
}

/** Catching up goes in rounds: each is over when the node has what the leader had at the round's beginning (thesis, 4.2.1). */
export interface Learner {
  round: number;
  /** What it has to reach, and since when. */
  goal: number;
  goalAt: Nanos;
  readonly reply: (answer: Answer) => void;
}

export interface PendingRead {
  readonly key: string;
  readonly round: number;
  readonly reply: (answer: Answer) => void;
}

export interface Proposal {
  readonly term: number;
  readonly at: Nanos;
  readonly reply: (answer: Answer) => void;
}

/** They are few: a walk through them costs less than a map. */
export function progressOf({ progress }: Leadership, peer: NodeId): Progress | undefined {
  for (const one of progress) if (one.peer === peer) return one;
  return undefined;
}

export const send = (replica: Replica, to: NodeId, message: Message): void =>
  replica.environment.network.send(to, message);

export const note = (replica: Replica, name: string, data: Json): void => replica.environment.note(name, data);

/** Remembers term and vote; who relies on them waits for `storage.whenDurable`. */
export function setTerm(replica: Replica, term: number, vote: NodeId | null): void {
  replica.term = term;
  replica.vote = vote;
  replica.storage.saveHardState(term, vote);
}

/** How many have to agree, the leader included. */
export function quorumOf(replica: Replica): number {
  const { leadership, settings, environment } = replica;
  if (!settings.reachableQuorum || leadership === undefined) return replica.members.majority;
  const since = environment.clock.monotonic() - settings.electionTimeout;
  let reachable = 1;
  for (const { heardAt } of leadership.voters) if (heardAt >= since) reachable++;
  return Math.floor(reachable / 2) + 1;
}

/** The greatest value that `quorum` of these reach. Sorts them itself: they are few, and this runs at every answer. */
export function reachedBy(values: number[], quorum: number): number {
  for (let i = 1; i < values.length; i++) {
    const value = values[i] as number;
    let hole = i;
    for (; hole > 0 && (values[hole - 1] as number) < value; hole--) values[hole] = values[hole - 1] as number;
    values[hole] = value;
  }
  return values[quorum - 1] ?? 0;
}

/** The latest round that a majority has answered. */
export function confirmedRound(replica: Replica, { round: latest, voters }: Leadership): number {
  const rounds = replica.members.counts ? [latest] : [];
  for (const { round } of voters) rounds.push(round);
  return reachedBy(rounds, quorumOf(replica));
}

export function failProposal(replica: Replica): void {
  replica.failedProposals++;
  replica.environment.metrics.add('consensus_failed_proposals_total');
}
