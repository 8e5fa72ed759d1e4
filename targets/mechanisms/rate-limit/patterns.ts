/** Rate limiting as a target, and its patterns: users who are refused below their limit, and more let in than the limit allows. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { admission } from '../../../checkers/traffic/admission.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { DocumentCard, Scenario } from '../../../harness/core/model/target.ts';
import { callClient } from '../parts/clients.ts';
import { within } from '../parts/scenario.ts';
import { books } from './checkers/books.ts';
import { shares } from './checkers/shares.ts';
import { fairSharing, quotaRefresh } from './patterns/document.ts';
import { admittedTooMany, refusedModestUsers } from './patterns/signals.ts';
import { limiters, rateLimitNode, reference } from './rate-limit.ts';
import { requests } from './workloads/requests.ts';

const { rate, burst, share, shareMs, timeoutMs } = reference;

/** The two scenarios, with all in them so many times as slow. */
function scenariosAt(slower: number): { readonly calm: Scenario; readonly setBack: Scenario } {
  const admitted = admission({
    ...{ rate: rate / slower, burst, slack: limiters * (share - 1), uncertainMs: 100 * slower },
    keepers: ({ header: { nodes } }) => nodes.filter((node) => node.startsWith('q')),
  });
  const calm: Scenario = {
    workload: 'requests',
    workloadOptions: { burstMs: 200 * slower },
    concurrency: 60,
    rate: 300 / slower,
    duration: seconds(6 * slower),
    // Until all shares are back, and that was seen.
    settle: milliseconds(500 + 400 * slower),
    observeEvery: milliseconds(200 * slower),
    leastSuccess: 0.1,
    faults: [],
    checkers: [unlessTooBusy(admitted, 150 * slower), unlessTooBusy(books(), 50), onlyAsPlanned(shares()), crashes()],
  };
  const jump = {
    nemesis: 'clock',
    options: { target: 'all', mode: 'jump', offsetMs: 3000 * slower, direction: 'backwards' },
    first: within(1500 * slower, 2500 * slower),
    lasts: within(2000 * slower, 3000 * slower),
  };
  return { calm, setBack: { ...calm, faults: [jump] } };
}
const { calm, setBack } = scenariosAt(1);

/** On a busy machine containers do not keep up with 300 requests a second. */
const slowdown = 4;
const slowed = scenariosAt(slowdown);
const settings = { rate: rate / slowdown, shareMs: shareMs * slowdown, timeoutMs: timeoutMs * slowdown };

const card = (symptoms: string): DocumentCard => ({
  section: 'M15: Rate Limiting (P15), Specification',
  symptoms,
  prevention: 'Requires: QuotaConfig, WindowTracking',
  resolution: 'Recovery: Quota refresh',
});

const falseLimiting = definePattern({
  id: 'rate-limit/false-limiting',
  title: 'False limiting',
  card: card('Failure Mode: False limiting'),
  resolution: quotaRefresh,
  claims: [fairSharing],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'wall-clock',
      about: 'time is taken from the wall clock: when that is set back, no token comes for as long',
      switches: { isMonotonic: false },
      expect: ['false-limiting'],
      scenario: setBack,
      inDocker: { ...slowed.setBack, settings },
      signal: refusedModestUsers,
    }),
    defineFlaw({
      name: 'one-limit-for-all',
      about: 'all users draw on one limit: who asks much takes the share of the others',
      switches: { isPerUser: false },
      expect: ['false-limiting'],
      scenario: calm,
      inDocker: { ...slowed.calm, settings },
      signal: refusedModestUsers,
    }),
    defineFlaw({
      name: 'fixed-shares',
      about: 'each limiter has its fixed part of the limit, and refuses while the others have plenty left',
      switches: { isShared: false },
      expect: ['false-limiting'],
      scenario: calm,
      inDocker: { ...slowed.calm, settings },
      // Too few are refused for counts to show it.
    }),
    defineFlaw({
      name: 'sliding-counter',
      about: 'the last window is taken for evenly used: a burst at its beginning counts for too long',
      switches: { algorithm: 'sliding-counter' },
      expect: ['false-limiting'],
      scenario: calm,
      inDocker: { ...slowed.calm, settings },
      // Too few are refused for counts to show it.
    }),
  ],
  controls: [
    ...(['gcra', 'sliding-log'] as const).map((algorithm) => ({
      name: algorithm,
      about: `another algorithm that keeps the limit: ${algorithm}`,
      scenario: { ...setBack, settings: { algorithm } },
      inDocker: { ...slowed.setBack, settings: { ...settings, algorithm } },
    })),
  ],
});

const overAdmission = definePattern({
  id: 'rate-limit/over-admission',
  title: 'More admitted than the limit allows',
  card: card('Provides: FlowControl, FairSharing'),
  resolution: quotaRefresh,
  claims: [fairSharing],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'fixed-window',
      about: 'a counter that begins anew with each window: around its end twice the limit is let in',
      switches: { algorithm: 'fixed-window' },
      expect: ['over-admission'],
      scenario: calm,
      inDocker: { ...slowed.calm, settings },
      signal: admittedTooMany,
    }),
    defineFlaw({
      name: 'lost-updates',
      about: 'the counter is read, and written back later: what other limiters took in between is forgotten',
      switches: { isAtomic: false },
      expect: ['over-admission'],
      scenario: calm,
      inDocker: { ...slowed.calm, settings },
      signal: admittedTooMany,
    }),
  ],
});

export const rateLimit = defineTarget({
  name: 'rate-limit',
  kind: 'mechanism',
  label: 'P15',
  worlds: ['sim', 'docker'],
  roles: () => ({ l1: 'limiter', l2: 'limiter', l3: 'limiter', q1: 'quota' }),
  defaultNodes: 4,
  reference,
  node: rateLimitNode,
  clients: { requests: callClient },
  workloads: [requests],
  checkers: { books, shares },
  patterns: [falseLimiting, overAdmission],
});
