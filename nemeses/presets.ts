/**
 * Fault plan with a name, for whoever does not want to write their own.
 *
 * Times are shares of the run, so that the same name means as much fault plan in eight seconds of virtual
 * time as in ten minutes of containers.
 */

import { during, every, fault, mix, parallel, swarm } from '../harness/core/faults/fault-plan.ts';
import type { FaultPlan, Span } from '../harness/core/model/target.ts';

/** From one `least`-th to one `most`-th of the run. */
const share = (least: number, most: number): Span => ({ share: [1 / least, 1 / most] });

/**
 * In gusts, with quiet spells between them and at the end: what a storm has done shows when somebody is served again, and where nobody
 * ever is, nothing is put to the test.
 */
const gusts = (of: FaultPlan): FaultPlan =>
  parallel(
    ...[
      [0, 0.35],
      [0.5, 0.8],
    ].map(([from = 0, to = 1]) => during({ share: [from, from] }, { share: [to, to] }, of)),
  );

/** Nothing goes wrong. What does not hold now will not hold later. */
const calm: readonly FaultPlan[] = [];

/** One small thing at a time: a slow link, a short pause, one process restarted or one disk that fails; or nobody asks for anything. */
const breeze: readonly FaultPlan[] = [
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

/** What a bad week brings: partitions, processes that die and stall, slow links, disks that fail; one after the other. */
const gale: readonly FaultPlan[] = [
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
];

/**
 * Everything at once, and whole machines going dark. Each class of fault is there in half of the runs only: a fault that
 * is always there hides what would happen without it.
 */
const hurricane: readonly FaultPlan[] = [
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
      // A skewed draw of keys is left out: where nobody is served nobody asks for a key, and the run would be unknown.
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
    ].map(gusts),
  ),
];

export const presets = { calm, breeze, gale, hurricane } as const;
