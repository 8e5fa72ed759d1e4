/**
 * Named fault plans. Their times are shares of the run, so a preset injects as many faults into 8 s of simulated time as
 * into 10 minutes on containers.
 */

import { during, every, fault, mix, parallel, swarm } from '../harness/core/faults/fault-plan.ts';
import type { FaultPlan, Span } from '../harness/core/model/target.ts';

/** A range of the run's length: `share(12, 6)` is from a twelfth to a sixth. */
const share = (shortest: number, longest: number): Span => ({ share: [1 / shortest, 1 / longest] });

/**
 * Confines a plan to two bursts, each followed by a fault-free interval. Damage becomes visible only when operations
 * succeed again, and a run in which none succeeds tests nothing.
 */
const inBursts = (plan: FaultPlan): FaultPlan => parallel(during('0%', '35%', plan), during('50%', '80%', plan));

/** No faults: a baseline. */
const none: readonly FaultPlan[] = [];

/** One small fault at a time: a slow link, a short pause, a restart, a disk error or a pause in the load. */
const light: readonly FaultPlan[] = [
  every(
    share(12, 6),
    mix(
      [3, fault('slow', share(40, 15), { meanMs: 20, jitterMs: 20 })],
      [2, fault('pause', share(100, 30))],
      [1, fault('kill', share(60, 20))],
      [1, fault('crash-loop', share(60, 20))],
      [1, fault('disk-error', share(60, 20))],
      [1, fault('lull', share(40, 15))],
    ),
  ),
];

/**
 * One fault at a time: partitions, killed and paused processes, slow links and failing disks. Half of the runs also deliver old
 * messages again, which matters most across a restart.
 */
const moderate: readonly FaultPlan[] = [
  every(
    share(12, 6),
    mix(
      [4, fault('partition', share(25, 8), { shape: 'random' })],
      [2, fault('kill', share(40, 12), { target: 'minority' })],
      [2, fault('pause', share(40, 12), { target: 'minority' })],
      [1, fault('kill', share(40, 20), { target: 'primary' })],
      [1, fault('slow', share(25, 8), { target: 'all' })],
      [2, fault('crash-loop', share(25, 8))],
      [1, fault('torn-write', share(40, 12), { target: 'minority' })],
      [1, fault('disk-error', share(40, 12), { target: 'minority' })],
      [1, fault('lull', share(25, 8))],
    ),
  ),
  swarm(during('0%', '80%', fault('redeliver', share(1, 1), { share: 0.1 }))),
];

/**
 * Many faults at once, including power loss. Each class of fault is used in only half of the runs, because a fault that
 * is always present can hide bugs that appear only without it.
 */
const severe: readonly FaultPlan[] = [
  swarm(
    ...[
      every(share(20, 7), fault('partition', share(30, 8), { shape: 'random' })),
      every(
        share(20, 8),
        mix(
          [3, fault('kill', share(50, 12))],
          [2, fault('kill', share(50, 12), { target: 'primary' })],
          [2, fault('kill', share(50, 15), { target: 'majority' })],
          [1, fault('kill', share(50, 20), { target: 'all' })],
        ),
      ),
      every(
        share(20, 8),
        mix(
          [2, fault('pause', share(50, 12))],
          [2, fault('pause', share(50, 10), { target: 'primary' })],
          [1, fault('pause', share(50, 15), { target: 'majority' })],
        ),
      ),
      every(
        share(20, 8),
        mix(
          [2, fault('power', share(50, 15), { target: 'minority' })],
          [1, fault('power', share(50, 20), { target: 'all' })],
        ),
      ),
      every(
        share(20, 8),
        mix(
          [1, fault('clock', share(30, 8))],
          [1, fault('clock', share(30, 8), { mode: 'strobe', target: 'minority' })],
        ),
      ),
      every(share(15, 6), fault('slow', share(30, 8), { target: 'minority', meanMs: 100, jitterMs: 100 })),
      every(share(8, 4), fault('churn', share(15, 6))),
      every(
        share(20, 8),
        mix(
          [2, fault('loss', share(30, 8), { target: 'minority' })],
          [1, fault('loss', share(50, 15), { target: 'all', share: 0.4 })],
          [1, fault('duplicate', share(30, 8), { target: 'all' })],
          [1, fault('reorder', share(30, 8), { target: 'all' })],
        ),
      ),
      every(
        share(15, 6),
        mix(
          [2, fault('clog', share(30, 10), { target: 'minority' })],
          [1, fault('swizzle', share(20, 8))],
          [1, fault('reset', share(30, 10), { target: 'minority' })],
        ),
      ),
      every(share(12, 6), mix([2, fault('drift', share(20, 6))], [1, fault('disk-slow', share(30, 10))])),
      every(share(6, 3), mix([2, fault('stop', share(50, 20))], [1, fault('rolling-restart', share(8, 4))])),
      every(
        share(12, 6),
        mix(
          [1, fault('disk-full', share(40, 12), { target: 'minority' })],
          [1, fault('disk-error', share(40, 12), { target: 'minority' })],
        ),
      ),
      every(share(15, 6), fault('membership', share(30, 5))),
      // Key skew is left out: during an outage it cannot be shown to take effect, which makes the run inconclusive.
      every(
        share(8, 4),
        mix(
          [2, fault('connection-exhaustion', share(30, 10), { target: 'minority' })],
          [1, fault('overload', share(30, 12), { factor: 3 })],
          [1, fault('thundering-herd', share(20, 10))],
        ),
      ),
      every(share(12, 6), mix([2, fault('crash-loop', share(20, 8))], [1, fault('torn-write', share(40, 12))])),
      every(share(6, 3), fault('lull', share(20, 8))),
      // It lasts for a whole burst, so that the restarts of the other classes fall into it.
      fault('redeliver', share(2, 2)),
    ].map(inBursts),
  ),
];

export const presets = { none, light, moderate, severe } as const;
