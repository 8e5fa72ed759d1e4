/** What a replica shows of itself, to the harness and to the invariants. */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { hasLease } from './lease.ts';
import type { Replica } from './replica.ts';

export type Shown = ReturnType<typeof emptyView>;

export interface View {
  whole(): Json;
  /** Undefined where nothing that the invariants read has changed since the last time: most messages change nothing of it. */
  changed(): Json | undefined;
}

export function createView(replica: Replica): View {
  const view = emptyView(replica.log);
  // Of its own, so that it tells what the invariants were shown last.
  const shown = emptyView(replica.log);
  let logChanges = -1;
  return {
    whole: () => describe(view, replica),
    changed() {
      if (logChanges === replica.log.changes && !isNews(shown, replica)) return undefined;
      logChanges = replica.log.changes;
      return describe(shown, replica);
    },
  };
}

/** Whether anything has changed that the invariants read, but for the log. */
const isNews = (shown: Shown, replica: Replica): boolean =>
  shown.acknowledged !== replica.acknowledged ||
  shown.commit !== replica.commit ||
  shown.applied !== replica.applied ||
  shown.digest !== replica.machine.digest ||
  shown.role !== replica.role ||
  shown.term !== replica.term ||
  shown.vote !== replica.vote ||
  shown.votedIn !== replica.votedIn;

/** Made once and filled anew: it is looked at after many events. */
const emptyView = (log: Replica['log']) => ({
  role: 'follower',
  term: 0,
  vote: null as NodeId | null,
  votedIn: 0,
  acknowledged: -1,
  leader: null as NodeId | null,
  /** It may read without asking anybody. */
  leased: false,
  commit: 0,
  /** Of the entry at `commit`; null where a snapshot alone knows it. */
  commitTerm: null as number | null,
  /** What was committed when this leadership began. */
  commitBefore: null as number | null,
  applied: 0,
  digest: 0,
  /** Where each term of the log begins. */
  terms: log.terms,
  lastIndex: 0,
  lastTerm: 0,
  durable: 0,
  firstIndex: 0,
  /** Of the entry before that. */
  baseTerm: 0,
  snapshot: 0,
  sessions: 0,
  logBytes: 0,
  pending: 0,
  /** In force here, and whether that is known to be committed. */
  members: [] as readonly NodeId[],
  membersIndex: 0,
  membersSettled: true,
  elections: 0,
  failedProposals: 0,
});

function describe(view: Shown, replica: Replica): Json {
  const { log, storage, machine, leadership } = replica;
  view.role = replica.role;
  view.term = replica.term;
  view.vote = replica.vote;
  view.votedIn = replica.votedIn;
  view.acknowledged = replica.acknowledged;
  view.leader = replica.leader;
  view.leased = leadership !== undefined && hasLease(replica, leadership);
  view.commit = replica.commit;
  view.commitTerm = log.termAt(replica.commit) ?? null;
  view.commitBefore = leadership?.commitBefore ?? null;
  view.applied = replica.applied;
  view.digest = machine.digest;
  view.lastIndex = log.last;
  view.lastTerm = log.lastTerm;
  view.durable = storage.durableIndex;
  view.firstIndex = log.base + 1;
  view.baseTerm = log.baseTerm;
  view.snapshot = replica.snapshot.index;
  view.sessions = machine.sessions;
  view.logBytes = storage.bytes;
  view.pending = leadership?.proposals.size ?? 0;
  view.members = replica.members.current.members;
  view.membersIndex = replica.members.current.index;
  view.membersSettled = view.membersIndex <= replica.commit;
  view.elections = replica.elections;
  view.failedProposals = replica.failedProposals;
  return view;
}
