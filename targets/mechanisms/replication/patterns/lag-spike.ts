/** `replication/lag-spike`: replicas that serve reads while they are lagging. */
import { crashes } from '#checkers/availability/crashes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Control } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineSignal } from '#targets/catalogue/define';
import type { Resolution } from '#targets/catalogue/flaws';
import { cards } from '#workloads/contracts/replication/cards';
import { often, within } from '../../parts/scenario.ts';
import { needsReplicas } from '../checkers/needs.ts';
import { nearReads, nearReadsInDocker } from './scenario.ts';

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

const shortLeaseMs = 130;

const slowLinksOfN1 = (meanMs: number) => ({
  nemesis: 'slow',
  options: { between: ['n1', 'replica'], meanMs, jitterMs: 0 },
});

const slowReplicas: Control = {
  name: 'slow-replicas',
  about: 'replicas hear from a primary but lack its writes; no read may be more than a lease stale',
  scenario: {
    ...nearReads,
    // A replica rejects a client that has seen a later write, so only a client that was idle can get a stale read.
    concurrency: 100,
    duration: seconds(3.3),
    settle: milliseconds(700),
    workloadOptions: { staleWithinMs: shortLeaseMs + 10, keys: 2 },
    settings: { heartbeatMs: 25, leaseMs: shortLeaseMs, batchEntries: 1 },
    faults: [
      {
        sequence: [
          // Every message is older than the lease when it arrives.
          { ...slowLinksOfN1(2 * shortLeaseMs), first: within(400, 500), lasts: within(800, 900) },
          // Messages are recent, but it takes many of them to catch up.
          { nemesis: 'partition', options: { shape: 'isolate-random', node: 'n1' }, lasts: within(600, 700) },
          { ...slowLinksOfN1(30), lasts: within(400, 500) },
          // No node knows which entries are committed until the new primary's first one is.
          {
            parallel: [
              { nemesis: 'kill', options: { target: 'all' }, lasts: within(5, 10) },
              { nemesis: 'disk-slow', options: { target: 'all', byMs: 40 }, lasts: within(700, 800) },
            ],
          },
        ],
      },
    ],
    checkers: [crashes(), needsReplicas],
  },
  // Containers need a longer lease.
  inDocker: {
    ...nearReadsInDocker,
    concurrency: 20,
    faults: [{ ...slowLinksOfN1(1000), first: seconds(2), lasts: seconds(3) }],
  },
};

export const lagSpike = definePattern({
  ...cards.lagSpike,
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
  controls: [slowReplicas],
});
