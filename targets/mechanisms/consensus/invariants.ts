/**
 * What must hold over all replicas at every moment (Ongaro & Ousterhout 2014, figure 3), told by what each shows of
 * itself after every event. A flaw is convicted here when it does its harm, long before a client can notice.
 *
 * No entry is ever looked at. Index and term name an entry, and a log is few terms, so where each term
 * begins is all that has to be shown; what was applied is told by a digest over the whole sequence.
 */
import type { Invariants, Violation } from '../../../harness/core/model/target.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';

/** The part of a replica's `inspect` that is looked at. */
interface Shown {
  readonly role: string;
  readonly term: number;
  readonly vote?: NodeId | null;
  readonly votedIn?: number;
  readonly acknowledged?: number;
  readonly commit: number;
  readonly commitTerm: number | null;
  readonly applied: number;
  readonly digest: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly terms: readonly (readonly [from: number, term: number])[];
  /** Of the entry that says who belongs to the cluster. */
  readonly membersIndex?: number;
}

export function consensusInvariants(): Invariants {
  const leaders = new Map<number, NodeId>();
  /** By how many entries were applied, and by the index committed: what was seen first, and on whom. */
  const digests: number[] = [];
  const digestNodes: NodeId[] = [];
  const commits: number[] = [];
  const commitNodes: NodeId[] = [];
  const committed = { index: 0, term: 0, node: '' };
  const pasts = new Map<NodeId, Past>();

  return {
    see(node, state) {
      let past = pasts.get(node);
      if (past === undefined) {
        past = { commit: 0, promised: noPromise(), sound: undefined };
        pasts.set(node, past);
      }
      const shown = readShown(state);
      if (shown === undefined) {
        // Its process has just started, and knows of its disk only.
        past.commit = 0;
        return undefined;
      }
      const own = monotony(node, past, shown) ?? ownCommitFirst(node, shown) ?? stableStorage(node, past, shown);
      if (own !== undefined) return own;
      if (past.sound !== undefined && looksAlike(past.sound, shown)) return undefined;
      const violation = electionSafety(node, shown) ?? stateMachineSafety(node, shown) ?? logMatching(node, shown);
      if (violation === undefined) past.sound = looksOf(shown);
      return violation;
    },
  };

  /**
   * What others were told is on the disk (figure 2, persistent state): after a restart a node knows the term in which it voted, and for
   * whom, and has the entries that it acknowledged. An emptied machine knows nothing, and shows it.
   */
  function stableStorage(
    node: NodeId,
    past: Past,
    { term, vote = null, lastIndex, terms, votedIn = 0, acknowledged = -1 }: Shown,
  ): Violation | undefined {
    if (term === 0 && lastIndex === 0) past.promised = noPromise();
    const known = past.promised;
    if (votedIn > known.term) {
      known.term = votedIn;
      known.vote = votedIn === term ? vote : null;
    }
    // Only a leader of a later term takes back what was acknowledged in this one.
    if (acknowledged > known.index || (acknowledged >= 0 && term > known.since)) {
      if (acknowledged > known.index) known.since = term;
      known.index = acknowledged;
    }
    // It may have died in the very handler in which that leader's entries took their place.
    const lastTerm = terms[terms.length - 1]?.[1] ?? known.lastTerm;
    if (term > known.since && lastTerm !== known.lastTerm) known.index = Math.min(known.index, lastIndex);
    known.lastTerm = lastTerm;
    if (term < known.term) {
      const because = `${node} is in term ${term}, though others have its vote of term ${known.term}`;
      return { name: 'forgotten-vote', because, onDisk: true };
    }
    if (term === known.term && known.vote !== null && vote !== known.vote) {
      const because = `${node} has given its vote of term ${term} to ${known.vote}, and now it is ${vote === null ? 'free again' : `that of ${vote}`}`;
      return { name: 'forgotten-vote', because, onDisk: true };
    }
    if (lastIndex >= known.index) return undefined;
    const because = `${node} has ${lastIndex} entries, and had acknowledged ${known.index}`;
    return { name: 'forgotten-entry', because, onDisk: true };
  }

  /** What is known to be committed, and is applied, stays so (figure 2, volatile state). */
  function monotony(node: NodeId, past: Past, { commit, applied }: Shown): Violation | undefined {
    const before = past.commit;
    if (commit > before) past.commit = commit;
    if (commit < before) {
      const because = `${node} knew of ${before} committed entries, and now of ${commit}`;
      return { name: 'commit-taken-back', because };
    }
    if (applied <= commit) return undefined;
    return {
      name: 'applied-too-early',
      because: `${node} has applied ${applied} entries, and ${commit} are committed`,
    };
  }

  /** A leader changes the members when an entry of its own term is committed, and not before (Ongaro 2015). */
  function ownCommitFirst(node: NodeId, { role, term, commit, firstIndex, terms, membersIndex = 0 }: Shown) {
    if (role !== 'leader' || membersIndex <= commit) return undefined;
    const [from, newest] = terms[terms.length - 1] ?? [0, 0];
    // Where the log was cut inside of the term, an entry of it is committed.
    if (newest !== term || membersIndex < from || commit >= from || (from === firstIndex && from > 1)) return undefined;
    const because = `${node} changes the members with entry ${membersIndex}, and has committed nothing of its term ${term} yet`;
    return { name: 'changed-too-early', because };
  }

  /** At most one leader in a term; and it has all that was committed in earlier ones. */
  function electionSafety(node: NodeId, shown: Shown): Violation | undefined {
    const { role, term, lastIndex } = shown;
    if (role !== 'leader') return undefined;
    const leader = leaders.get(term);
    if (leader === node) return undefined;
    if (leader !== undefined) {
      return { name: 'election-safety', because: `${node} leads term ${term}, which ${leader} led already` };
    }
    leaders.set(term, node);
    // Votes may arrive late: who leads an old term need not know what was committed in a newer one.
    if (committed.term >= term || committed.index < shown.firstIndex) return undefined;
    const its = termAt(shown, committed.index);
    if (its === committed.term) return undefined;
    const has = its === undefined ? `${lastIndex} entries` : `entry ${committed.index} of term ${its}`;
    return {
      name: 'leader-completeness',
      because: `${node} leads term ${term} with ${has}, though entry ${committed.index} of term ${committed.term} was committed on ${committed.node}`,
    };
  }

  /** Who has applied as many entries has applied the same ones. */
  function stateMachineSafety(node: NodeId, { applied, digest }: Shown): Violation | undefined {
    if (applied === 0) return undefined;
    const known = digests[applied];
    if (known === undefined) {
      digests[applied] = digest;
      digestNodes[applied] = node;
    }
    if (known === undefined || known === digest) return undefined;
    return {
      name: 'state-machine-safety',
      because: `${node} has applied ${applied} entries, and they are not those that ${digestNodes[applied]} has applied`,
    };
  }

  /** What is committed at an index is the same entry for all. */
  function logMatching(node: NodeId, { commit, commitTerm }: Shown): Violation | undefined {
    if (commitTerm === null || commit === 0) return undefined;
    if (commit > committed.index) {
      committed.index = commit;
      committed.term = commitTerm;
      committed.node = node;
    }
    const known = commits[commit];
    if (known === undefined) {
      commits[commit] = commitTerm;
      commitNodes[commit] = node;
    }
    if (known === undefined || known === commitTerm) return undefined;
    return {
      name: 'log-matching',
      because: `entry ${commit} is committed with term ${commitTerm} on ${node}, and was with term ${known} on ${commitNodes[commit]}`,
    };
  }
}

/** What one node has shown before. */
interface Past {
  /** What its process knows to be committed, since it started. */
  commit: number;
  promised: Promised;
  /** Most events change nothing of this, and what was held against all others once need not be so again. */
  sound: Looks | undefined;
}

/** What others were told: a vote and its term; how much of the log, and in which term that was said. */
interface Promised {
  term: number;
  vote: NodeId | null;
  index: number;
  since: number;
  /** Of the last entry that it has shown. */
  lastTerm: number;
}

const noPromise = (): Promised => ({ term: 0, vote: null, index: 0, since: 0, lastTerm: 0 });

/** What of it may break an invariant when it changes. */
type Looks = Pick<Shown, 'role' | 'term' | 'commit' | 'commitTerm' | 'applied' | 'digest'>;

function looksOf({ role, term, commit, commitTerm, applied, digest }: Shown): Looks {
  return { role, term, commit, commitTerm, applied, digest };
}

const looksAlike = (a: Looks, b: Shown): boolean =>
  a.applied === b.applied &&
  a.commit === b.commit &&
  a.digest === b.digest &&
  a.term === b.term &&
  a.role === b.role &&
  a.commitTerm === b.commitTerm;

/** Undefined beyond the end. */
function termAt({ terms, lastIndex }: Shown, index: number): number | undefined {
  if (index > lastIndex) return undefined;
  return terms.findLast(([from]) => from <= index)?.[1];
}

function readShown(state: Json): Shown | undefined {
  const shown = state as Partial<Shown> | null;
  return typeof shown?.term === 'number' && typeof shown.lastIndex === 'number' ? (shown as Shown) : undefined;
}
