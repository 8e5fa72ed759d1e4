/** What the document recommends and claims of consensus, for runs to show. */
import { electionTimes } from '../../../../checkers/coordination/election-storm.ts';
import { quantile } from '../../../../harness/core/measure/series.ts';
import type { Claim, Resolution } from '../../../../harness/core/model/target.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';
import { changeSettings } from '../../parts/recovery.ts';
import { logLimit } from './log-growth.ts';

/** From then on whoever says that it leads is the same node, in the same term. */
const oneLeader: NonNullable<Resolution['recoveredAt']> = ({ observations }, since) => {
  const signs = observations.filter(({ at, leads }) => leads !== undefined && at >= since);
  const last = signs.at(-1);
  const other = signs.findLastIndex(({ node, leads }) => node !== last?.node || leads?.term !== last.leads?.term);
  return signs[other + 1]?.at;
};

export const healing: Resolution = {
  quote: 'Network healing restores single leader',
  about: 'all faults are healed',
  act: 'heal',
  recoveredAt: oneLeader,
};

export const longerTimeouts: Resolution = {
  quote: 'Tune election timeouts (increase for stability)',
  about: 'election timeouts are drawn from 900 to 1800 ms',
  act: changeSettings({ electionTimeoutMs: 900, randomizedTimeouts: true }),
  recoveredAt: oneLeader,
};

export const moreSnapshots: Resolution = {
  quote: 'Increase snapshot frequency',
  about: 'snapshots are switched on',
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
  quote: 'Latency: 5-50ms per decision',
  measure({ fixed }) {
    // In the simulator every delay is drawn, and proves nothing.
    if (fixed?.header.world === 'sim') return undefined;
    const times = (fixed?.operations ?? []).flatMap(({ action, completion, calledAt, returnedAt }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt !== undefined ? [returnedAt - calledAt] : [],
    );
    const [median, p90] = [quantile(times, 0.5), quantile(times, 0.9)];
    if (median === undefined || p90 === undefined) return undefined;
    const measured = `a write takes ${(median / 1e6).toFixed(1)} ms at the median, ${(p90 / 1e6).toFixed(1)} ms at the 90th percentile`;
    return { measured, holds: p90 <= 50e6 };
  },
};

/** Nothing but the links is at fault where this is measured, and so each election after the first is needless. */
export const templateTimeouts: Claim = {
  id: 'templates/partition-election-timeout',
  quote: 'election_timeout: 150ms',
  measure({ flawed, fixed }) {
    if (flawed?.header.variant.electionTimeoutMs !== 150 || fixed === undefined) return undefined;
    const [short, long] = [flawed, fixed].map((history) => electionTimes(history).length) as [number, number];
    const measured = `${short} elections in ${Math.round(flawed.endedAt / 1e9)} s of jitter although every node was well; with a timeout of ${fixed.header.variant.electionTimeoutMs} ms there were ${long}`;
    return { measured, holds: short <= 1 };
  },
};
