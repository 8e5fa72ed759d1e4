/** `replication/lag-spike`: replicas that serve reads while they are lagging. */
import { defineFlaw, definePattern, defineSignal } from '../../../../harness/core/model/define.ts';
import type { Resolution } from '../../../../harness/core/model/target.ts';
import { often, within } from '../../parts/scenario.ts';
import { nearReads, nearReadsInDocker, recoveryTimes } from './scenario.ts';

const detection = 'A replica serves reads while it is far behind the primary';

const lagOf = (metrics: Readonly<Record<string, number>>): number => metrics.replication_lag_seconds ?? 0;

const replicationLag = defineSignal({
  name: 'replication lag',
  quote: detection,
  fires({ observations }) {
    const lagging = observations.find(({ metrics }) => lagOf(metrics) > 0.9);
    return (
      lagging && {
        at: lagging.at,
        because: `${lagging.node} is serving reads while ${lagOf(lagging.metrics).toFixed(2)} s behind`,
      }
    );
  },
});

const rotation: Resolution = {
  quote: 'Stop reading from replicas that lag',
  about: 'take lagging replicas out of rotation and redirect their clients to the primary',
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
    section: 'Mechanism Specifications, M2: Replication (P2), Common Failure Patterns, 1',
    symptoms: 'Reads from a replica return data that is seconds old, and users do not see their own writes.',
    causes: 'The replica has fallen behind, here because it is cut off from the primary, but it keeps serving reads.',
    detection:
      'Alert on replica lag. Measure it with a heartbeat from the primary, because a disconnected replica does not know what it is missing.',
    prevention:
      'Let a replica refuse reads when it lags too far, or has not reached the position that the client has already seen.',
    resolution: 'Take the lagging replica out of rotation and send its reads to the primary.',
    ...recoveryTimes,
  },
  resolution: rotation,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'lag-ignored',
      about: 'a replica serves reads regardless of its lag and of what the client has already seen',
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
      signal: replicationLag,
    }),
  ],
});
