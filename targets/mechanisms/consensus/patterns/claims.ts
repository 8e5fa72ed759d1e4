/** The specification's recommended resolutions and claims for consensus. */

import { electionTimes } from '#checkers/coordination/election-storm';
import { percentile } from '#harness/core/measure/latency';
import type { NodeId } from '#harness/core/model/types';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { changeSettings } from '../../parts/recovery.ts';
import { logLimit } from './log-growth.ts';

/** The time from which all observations show the same leader in the same term. */
const oneLeader: NonNullable<Resolution['recoveredAt']> = ({ observations }, since) => {
  const leaders = observations.filter(({ at, leads }) => leads !== undefined && at >= since);
  const last = leaders.at(-1);
  const other = leaders.findLastIndex(({ node, leads }) => node !== last?.node || leads?.term !== last.leads?.term);
  return leaders[other + 1]?.at;
};

export const healing: Resolution = {
  quote: 'End the partition so that only one leader remains',
  about: 'all faults are healed',
  act: 'heal',
  recoveredAt: oneLeader,
};

export const longerTimeouts: Resolution = {
  quote: 'Make followers wait longer before they start an election',
  about: 'election timeouts are drawn from 900 to 1800 ms',
  act: changeSettings({ electionTimeoutMs: 900, randomizedTimeouts: true }),
  recoveredAt: oneLeader,
};

export const moreSnapshots: Resolution = {
  quote: 'Take snapshots more often',
  about: 'snapshots are enabled',
  flaws: ['never-compacts'],
  act: changeSettings({ compaction: true }),
  recoveredAt({ header, observations }, since) {
    const tooLong = new Set<NodeId>();
    for (const { at, node, metrics } of observations) {
      if ((metrics.consensus_log_size_bytes ?? 0) > logLimit(header)) tooLong.add(node);
      else tooLong.delete(node);
      if (at > since && tooLong.size === 0) return at;
    }
    return undefined;
  },
};

export const decisionLatency: Claim = {
  id: 'consensus/decision-latency',
  quote: 'A commit takes 5 to 50 ms',
  measure({ fixed }) {
    // Simulated delays are random draws, so they cannot confirm a latency claim.
    if (fixed?.header.world === 'sim') return undefined;
    const times = (fixed?.operations ?? []).flatMap(({ action, completion, calledAt, returnedAt }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt !== undefined ? [returnedAt - calledAt] : [],
    );
    const [median, p90] = [percentile(times, 0.5), percentile(times, 0.9)];
    if (median === undefined || p90 === undefined) return undefined;
    const measured = `write latency was ${(median / 1e6).toFixed(1)} ms at p50 and ${(p90 / 1e6).toFixed(1)} ms at p90`;
    return { measured, holds: p90 <= 50e6 };
  },
};

/** The only fault in this scenario is network jitter, so every election after the first is unnecessary. */
export const templateTimeouts: Claim = {
  id: 'templates/partition-election-timeout',
  quote: 'An election timeout of 150 ms keeps the leader stable',
  measure({ flawed, fixed }) {
    if (flawed?.header.variant.electionTimeoutMs !== 150 || fixed === undefined) return undefined;
    const [short, long] = [flawed, fixed].map((history) => electionTimes(history).length) as [number, number];
    const measured = `${short} elections in ${Math.round(flawed.endedAt / 1e9)} s of jitter with all nodes healthy, compared to ${long} with a timeout of ${fixed.header.variant.electionTimeoutMs} ms`;
    return { measured, holds: short <= 1 };
  },
};
