/** The `rate-limit` target and its patterns: rejecting users below their limit, and admitting more than the limit. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { admission } from '#checkers/traffic/admission';
import { keepsTimeout } from '#checkers/traffic/keeps-timeout';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/rate-limit/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { callClient } from '../parts/clients.ts';
import { atFullStrength } from '../parts/full-strength.ts';
import { within } from '../parts/scenario.ts';
import { books } from './checkers/books.ts';
import { shares } from './checkers/shares.ts';
import { fairSharing, quotaRefresh } from './patterns/claims.ts';
import { exactControls } from './patterns/exact.ts';
import { admittedTooMany, refusedModestUsers } from './patterns/signals.ts';
import { limiters, rateLimitNode, reference } from './rate-limit.ts';
import { requests } from './workloads/requests.ts';
import { volleys } from './workloads/volleys.ts';

const { rate, burst, share, shareMs, timeoutMs } = reference;

/** The two scenarios, slowed down by the factor `timeScale`. */
function scenariosAt(timeScale: number): { readonly baseline: Scenario; readonly setBack: Scenario } {
  const admitted = admission({
    rate: rate / timeScale,
    burst,
    slack: limiters * (share - 1),
    uncertainMs: 100 * timeScale,
    keepers: ({ header: { nodes } }) => nodes.filter((node) => node.startsWith('q')),
  });
  const baseline: Scenario = {
    workload: 'requests',
    workloadOptions: { burstMs: 200 * timeScale },
    concurrency: 60,
    rate: 300 / timeScale,
    duration: seconds(6 * timeScale),
    // Long enough for all shares to be returned and observed.
    settle: milliseconds(500 + 400 * timeScale),
    observeEvery: milliseconds(200 * timeScale),
    leastSuccess: 0.1,
    faults: [],
    checkers: [
      unlessTooBusy(admitted, 150 * timeScale),
      unlessTooBusy(books(), 50),
      keepsTimeout('timeoutMs'),
      crashes(),
    ],
  };
  const jump = {
    nemesis: 'clock',
    options: { target: 'all', mode: 'jump', offsetMs: 3000 * timeScale, direction: 'backwards' },
    first: within(1500 * timeScale, 2500 * timeScale),
    lasts: within(2000 * timeScale, 3000 * timeScale),
  };
  return { baseline, setBack: { ...baseline, faults: [jump] } };
}
const { baseline, setBack } = scenariosAt(1);

/** On a busy host, containers cannot sustain 300 requests per second. */
const slowdown = 4;
const slowed = scenariosAt(slowdown);
const settings = { rate: rate / slowdown, shareMs: shareMs * slowdown, timeoutMs: timeoutMs * slowdown };

const falseLimiting = definePattern({
  ...cards.falseLimiting,
  resolution: quotaRefresh,
  claims: [fairSharing],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'wall-clock',
      about: 'the limiter uses the wall clock, so no tokens are refilled after the clock is set back',
      switches: { isMonotonic: false },
      expect: ['false-limiting'],
      scenario: setBack,
      inDocker: { ...slowed.setBack, settings },
      signal: refusedModestUsers,
    }),
    defineFlaw({
      name: 'one-limit-for-all',
      about: 'all users share one limit, so a heavy user exhausts it for the others',
      switches: { isPerUser: false },
      expect: ['false-limiting'],
      scenario: baseline,
      inDocker: { ...slowed.baseline, settings },
      signal: refusedModestUsers,
    }),
    defineFlaw({
      name: 'fixed-shares',
      about: 'each limiter has a fixed part of the limit, and rejects requests while the others have tokens left',
      switches: { isShared: false },
      expect: ['false-limiting'],
      scenario: baseline,
      inDocker: { ...slowed.baseline, settings },
      // No signal: too few requests are rejected for the counters to show it.
    }),
    defineFlaw({
      name: 'sliding-counter',
      about: 'the previous window is assumed to be evenly used, so a burst at its start counts for too long',
      switches: { algorithm: 'sliding-counter' },
      expect: ['false-limiting'],
      scenario: baseline,
      inDocker: { ...slowed.baseline, settings },
      // No signal: too few requests are rejected for the counters to show it.
    }),
  ],
  controls: [
    ...(['gcra', 'sliding-log'] as const).map((algorithm) => ({
      name: algorithm,
      about: `the ${algorithm} algorithm, which also enforces the limit`,
      scenario: { ...setBack, settings: { algorithm } },
      inDocker: { ...slowed.setBack, settings: { ...settings, algorithm } },
    })),
    ...exactControls,
  ],
});

const overAdmission = definePattern({
  ...cards.overAdmission,
  resolution: quotaRefresh,
  claims: [fairSharing],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'fixed-window',
      about: 'the counter resets with each window, so twice the limit is admitted around a window boundary',
      switches: { algorithm: 'fixed-window' },
      expect: ['over-admission'],
      scenario: baseline,
      inDocker: { ...slowed.baseline, settings },
      signal: admittedTooMany,
    }),
    defineFlaw({
      name: 'lost-updates',
      about: 'the counter update is not atomic, so concurrent updates from other limiters are lost',
      switches: { isAtomic: false },
      expect: ['over-admission'],
      scenario: baseline,
      inDocker: { ...slowed.baseline, settings },
      signal: admittedTooMany,
    }),
  ],
  controls: [
    {
      name: 'no-quota-node',
      about: 'the quota node is killed and then cut off, and the limiters must not admit requests without it',
      scenario: {
        ...baseline,
        rate: 50,
        duration: seconds(5),
        faults: atFullStrength(['killed', 'cut-off'], { node: 'q1', role: 'quota', lastsMs: 1500, gapMs: 600 }),
        checkers: [crashes()],
      },
    },
    {
      name: 'distant-quota-node',
      about:
        'the quota node is slow after a short outage, and the limiters must decide some requests from their shares',
      scenario: {
        ...baseline,
        workloadOptions: { burstMs: 0 },
        rate: 200,
        duration: seconds(4),
        faults: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-random', node: 'q1' },
            first: within(200, 300),
            lasts: within(800, 900),
          },
          {
            nemesis: 'slow',
            options: { role: 'quota', meanMs: 40, jitterMs: 0 },
            first: within(1500, 1600),
            lasts: seconds(2.4),
          },
        ],
        checkers: [onlyAsPlanned(shares()), crashes()],
      },
      inDocker: { rate: 50 },
    },
  ],
});

export const rateLimit = defineTarget({
  name: 'rate-limit',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P15',
  worlds: ['sim', 'docker'],
  roles: () => ({ l1: 'limiter', l2: 'limiter', l3: 'limiter', q1: 'quota' }),
  defaultNodes: 4,
  reference,
  node: rateLimitNode,
  backgroundWork: [workInMetric('quota lending', 'rate_limit_loans_total')],
  clients: { requests: callClient, volleys: callClient },
  workloads: [requests, volleys],
  checkers: { books, shares },
  patterns: [falseLimiting, overAdmission],
});
