/** `replication/lag-spike`: replicas that answer reads although they are behind. */
import { defineFlaw, definePattern, defineSignal } from '../../../../harness/core/model/define.ts';
import type { Resolution } from '../../../../harness/core/model/target.ts';
import { often, within } from '../../parts/scenario.ts';
import { nearReads, nearReadsInDocker, recoveryTimes } from './scenario.ts';

const detection = 'Monitor `seconds_behind_master` (MySQL) or `pg_stat_replication.replay_lag` (PostgreSQL)';

const lagOf = (metrics: Readonly<Record<string, number>>): number => metrics.replication_lag_seconds ?? 0;

const lagOfReads = defineSignal({
  name: 'lag of a replica that answers',
  quote: detection,
  fires({ observations }) {
    const late = observations.find(({ metrics }) => lagOf(metrics) > 0.9);
    return (
      late && { at: late.at, because: `${late.node} answers reads, and is ${lagOf(late.metrics).toFixed(2)} s behind` }
    );
  },
});

const rotation: Resolution = {
  quote: 'Implement read replica rotation',
  about: 'replicas that are behind are taken out: they send their clients to the primary',
  act: { nemesis: 'operator', options: { command: { lagAware: true } } },
  recoveredAt: ({ observations }, since) => {
    const last = observations.findLast(({ at, metrics }) => at >= since && lagOf(metrics) > 0.9)?.at ?? since;
    return observations.find(({ at }) => at > last)?.at;
  },
};

export const lagSpike = definePattern({
  id: 'replication/lag-spike',
  title: 'Replication Lag Spikes',
  card: {
    section: 'M2: Replication (P2), Common Failure Patterns, 1',
    symptoms: 'Read replicas falling behind primary',
    causes: 'Large transactions, network issues, resource contention',
    detection,
    resolution: 'Scale replica resources; Optimize slow queries; Implement read replica rotation',
    ...recoveryTimes,
  },
  resolution: rotation,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'lag-ignored',
      about: 'a replica answers reads however far behind it is, and whatever the client has seen elsewhere',
      switches: { lagAware: false },
      expect: ['too-stale'],
      scenario: {
        ...nearReads,
        faults: [{ ...often('partition', { shape: 'isolate-random', spare: 'primary' }), lasts: within(1300, 1800) }],
      },
      inDocker: {
        ...nearReadsInDocker,
        faults: [{ ...often('partition', { shape: 'isolate-random', spare: 'primary' }), lasts: within(2500, 3000) }],
      },
      signal: lagOfReads,
    }),
  ],
});
