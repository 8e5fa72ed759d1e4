/**
 * The specification's "Detection" lines as alerts. They use only what an operator would see (inspections, metrics and
 * node events), never client results.
 */
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { History, Json, Nanos, NodeId, Observation } from '#harness/core/model/types';
import { defineSignal } from '#targets/catalogue/define';
import type { Signal } from '#targets/catalogue/flaws';
import { roundsOf, multipleLeaders as twoLeaders } from '../../parts/leaders.ts';
import { logLimit } from './log-growth.ts';

const splitBrainDetection = "The nodes' terms and roles show conflicting leaders";
const stormDetection = 'Elections follow each other in quick succession';
const compactionDetection = 'A log or its snapshot is not as expected after compaction';

/** Fires if two nodes were leader in the same term. */
export const leadersOfOneTerm = defineSignal({
  name: 'two leaders of one term',
  quote: splitBrainDetection,
  fires(history) {
    const leaders = new Map<number, NodeId>();
    for (const { at, node, term } of leaderSightings(history)) {
      const known = leaders.get(term);
      if (known === undefined) leaders.set(term, node);
      else if (known !== node) return { at, because: `${known} and ${node} were both leader in term ${term}` };
    }
    return undefined;
  },
});

export const leadersAtOnce = twoLeaders(splitBrainDetection);

/** Fires if a leader holds a lease after another node became leader in a later term. */
export const staleLease = defineSignal({
  name: 'lease of a former leader',
  quote: splitBrainDetection,
  fires(history) {
    let latest = { node: '', term: 0 };
    for (const { at, node, state, leads } of history.observations) {
      if (leads === undefined) continue;
      const isLeased = (state as { readonly leased?: Json }).leased === true;
      if (isLeased && leads.term < latest.term) {
        return {
          at,
          because: `${node} holds a lease in term ${leads.term}, but ${latest.node} is leader in term ${latest.term}`,
        };
      }
      if (leads.term > latest.term) latest = { node, term: leads.term };
    }
    return undefined;
  },
});

/** Fires if a leader commits an entry of an older term on its own, or if one index is committed with two terms. */
export const committedTerms = defineSignal({
  name: 'commit in an older term',
  quote: splitBrainDetection,
  fires(history) {
    const terms = new Map<number, number>();
    for (const { at, node, state, leads } of history.observations) {
      const commit = numberOf(state, 'commit');
      const commitTerm = numberOf(state, 'commitTerm');
      const before = numberOf(state, 'commitBefore');
      if (commit === undefined || commitTerm === undefined) continue;
      if (leads !== undefined && before !== undefined && commit > before && commitTerm < leads.term) {
        return {
          at,
          because: `${node} is leader in term ${leads.term} and committed entry ${commit} of term ${commitTerm}`,
        };
      }
      const known = terms.get(commit);
      if (known !== undefined && known !== commitTerm) {
        return {
          at,
          because: `entry ${commit} was committed with term ${known}, and on ${node} with term ${commitTerm}`,
        };
      }
      terms.set(commit, commitTerm);
    }
    return undefined;
  },
});

/** Fires if the election counters grow by more than `limit` within `windowMs`. */
export const electionFrequency = (limit: number, windowMs: number): Signal => ({
  name: `more than ${limit} elections in ${windowMs} ms`,
  quote: stormDetection,
  fires(history) {
    const before = new Map<NodeId, number>();
    const recent: Nanos[] = [];
    for (const { at, node, metrics } of history.observations) {
      const total = metrics.consensus_leader_elections_total ?? 0;
      const last = before.get(node) ?? 0;
      before.set(node, total);
      // A counter resets when its process restarts.
      for (let i = total < last ? 0 : last; i < total; i++) recent.push(at);
      while (recent.length > 0 && at - (recent[0] as Nanos) > milliseconds(windowMs)) recent.shift();
      if (recent.length > limit) {
        const perMinute = Math.round((recent.length * 60_000) / windowMs);
        return { at, because: `${recent.length} elections within ${windowMs} ms (${perMinute} per minute)` };
      }
    }
    return undefined;
  },
});

/** Fires if a replica has fewer sessions than another had at the same or an earlier applied index. */
export const sessionTables = defineSignal({
  name: 'session table shrank',
  quote: compactionDetection,
  fires(history) {
    const known: { readonly node: NodeId; readonly applied: number; readonly sessions: number }[] = [];
    for (const { at, node, state } of history.observations) {
      const applied = numberOf(state, 'applied');
      const sessions = numberOf(state, 'sessions');
      if (applied === undefined || sessions === undefined) continue;
      const larger = known.find((other) => other.applied <= applied && other.sessions > sessions);
      if (larger !== undefined) {
        const because = `${larger.node} had ${larger.sessions} sessions at entry ${larger.applied}, but ${node} has ${sessions} at entry ${applied}: a snapshot lost sessions`;
        return { at, because };
      }
      known.push({ node, applied, sessions });
    }
    return undefined;
  },
});

/** Fires if entries are missing between the end of the snapshot and the start of the log. */
export const gapAfterSnapshot = defineSignal({
  name: 'gap between snapshot and log',
  quote: compactionDetection,
  fires(history) {
    for (const { at, node, state } of history.observations) {
      const [first = 0, snapshot = 0] = [numberOf(state, 'firstIndex'), numberOf(state, 'snapshot')];
      if (first > snapshot + 1) {
        return {
          at,
          because: `the log of ${node} starts at entry ${first}, but its snapshot ends at entry ${snapshot}`,
        };
      }
    }
    return undefined;
  },
});

/** Fires if a replica reverts from a committed configuration to an earlier one. */
export const membershipReverted = defineSignal({
  name: 'earlier members are back',
  quote: compactionDetection,
  fires(history) {
    const known = new Map<NodeId, number>();
    for (const { at, node, state } of history.observations) {
      const index = numberOf(state, 'membersIndex');
      if (index === undefined) continue;
      const before = known.get(node) ?? 0;
      if (index < before) {
        return { at, because: `${node} reverted from the configuration of entry ${before} to that of entry ${index}` };
      }
      if ((state as { readonly membersSettled?: Json }).membersSettled === true) known.set(node, index);
    }
    return undefined;
  },
});

/** Fires if a node's on-disk log exceeds `logLimit`. */
export const diskUsage = defineSignal({
  name: 'log larger than its limit',
  quote: compactionDetection,
  fires(history) {
    const limitBytes = logLimit(history.header);
    for (const { at, node, metrics, state } of history.observations) {
      const bytes = metrics.consensus_log_size_bytes ?? 0;
      if (bytes <= limitBytes) continue;
      const snapshot = numberOf(state, 'snapshot') ?? 0;
      return {
        at,
        because: `the log of ${node} is ${bytes} bytes (limit: ${limitBytes}); its last snapshot is at entry ${snapshot}`,
      };
    }
    return undefined;
  },
});

/** Fires if the commit index advances after a majority has been unreachable for long enough to notice. */
export const commitsWithoutQuorum = defineSignal({
  name: 'commits without a quorum',
  quote: 'Commits continue although a majority is unreachable',
  fires(history) {
    const { nodes } = history.header;
    const majority = Math.floor(nodes.length / 2) + 1;
    const limit = milliseconds(1.5 * fact(history, 'electionTimeoutMs', 300));
    let lost: { readonly at: Nanos; readonly commit: number | undefined } | undefined;
    for (const round of roundsOf(history)) {
      const { at } = round[0] as Observation;
      if (round.length >= majority) {
        lost = undefined;
        continue;
      }
      const commit = Math.max(...round.map(({ state }) => numberOf(state, 'commit') ?? 0));
      lost ??= { at, commit: undefined };
      if (at - lost.at <= limit) continue;
      // Commits that were in flight when the quorum was lost have finished by now.
      if (lost.commit === undefined) lost = { at: lost.at, commit };
      else if (commit > lost.commit) {
        const because = `only ${round.length} of ${nodes.length} nodes responded for ${formatDuration(at - lost.at)}, but the commit index advanced from ${lost.commit} to ${commit}`;
        return { at, because };
      }
    }
    return undefined;
  },
});

/** Fires if a leader's log ends before an index that was already committed. */
export const leaderLacksCommitted = defineSignal({
  name: 'leader lacks committed entries',
  quote: "A leader's log ends before the committed index",
  fires(history) {
    let highest = 0;
    let committedBy = '';
    for (const { at, node, state, leads } of history.observations) {
      const last = numberOf(state, 'lastIndex') ?? 0;
      if (leads !== undefined && last < highest) {
        return { at, because: `${node} is leader with ${last} entries, but ${committedBy} had committed ${highest}` };
      }
      const commit = numberOf(state, 'commit') ?? 0;
      if (commit > highest) {
        highest = commit;
        committedBy = node;
      }
    }
    return undefined;
  },
});

function* leaderSightings(
  history: History,
): Iterable<{ readonly at: Nanos; readonly node: NodeId; readonly term: number }> {
  for (const { at, node, kind, name, data } of history.events) {
    const term = kind === 'note' && name === 'leader' && data !== undefined ? numberOf(data, 'term') : undefined;
    if (term !== undefined) yield { at, node, term };
  }
  for (const { at, node, leads } of history.observations) if (leads !== undefined) yield { at, node, term: leads.term };
}

function numberOf(state: Json, field: string): number | undefined {
  if (typeof state !== 'object' || state === null || Array.isArray(state)) return undefined;
  const value = (state as { readonly [key: string]: Json })[field];
  return typeof value === 'number' ? value : undefined;
}

const fact = (history: History, name: string, fallback: number): number =>
  numberOf(history.header.facts ?? null, name) ?? fallback;
