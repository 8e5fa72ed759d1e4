/** The `resilient-cache` target. Its pattern: the store is temporarily too slow. */

import { crashes } from '#checkers/availability/crashes';
import { percent } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import type { History, Operation } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { browser } from '../../mechanisms/cache/client.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { answeredWithin } from '../../mechanisms/parts/recovery.ts';
import { usual, within } from '../../mechanisms/parts/scenario.ts';
import { callsInFault, shareOf } from '../checkers/figures.ts';
import { freshWithoutFaults, latencyTarget } from '../checkers/timing.ts';
import { reference, resilientCacheNode } from './resilient-cache.ts';

/** Leaves out the first 1.2 s of the outage, which a breaker needs to open. */
const readsInOutage = (history: History): readonly Operation[] =>
  callsInFault(history, seconds(1.2)).filter(({ action }) => action === 'read');
const withinMs = 200;

const scenario: Scenario = {
  ...usual,
  workload: 'register',
  // During a fault, any value that was ever written is acceptable.
  workloadOptions: { readShare: 0.9, keys: 8, operationsPerKey: 100_000, staleWithinMs: 3_600_000 },
  concurrency: 30,
  rate: 50,
  duration: seconds(9),
  faults: [
    {
      nemesis: 'dependency',
      options: { role: 'store', latencyMs: 400 },
      first: within(1500, 1700),
      lasts: seconds(3.5),
    },
  ],
  checkers: [
    crashes(),
    latencyTarget({
      anomaly: 'spread-failure',
      when: 'Among the reads while the store was slow',
      withinMs,
      atLeast: 0.75,
      calls: readsInOutage,
    }),
    freshWithoutFaults(1200, 2500),
  ],
};

const resilience: Claim = {
  id: 'compositions/valid-cache-breaker',
  quote: 'A breaker keeps a cache useful while its store fails',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined || readsInOutage(fixed).length === 0) return undefined;
    const quick = (run: History): number => shareOf(readsInOutage(run), answeredWithin(withinMs));
    const missing = flawed.header.variant.hasBreaker === false ? 'the breaker' : 'the fallback to stale values';
    return {
      measured: `while the store was timing out, ${percent(quick(fixed))} of reads succeeded within ${withinMs} ms, compared with ${percent(quick(flawed))} without ${missing}`,
      holds: quick(fixed) > quick(flawed),
    };
  },
};

const slowStore = definePattern({
  id: 'resilient-cache/slow-store',
  title: 'A slow store behind the cache',
  card: {
    section: 'Mechanism Specifications, Valid Compositions, P11 + P9',
    symptoms:
      'While the store is slow, reads through the cache time out or fail, and they can stay slow after the store has recovered.',
    causes:
      'Without a breaker, every miss waits for the store and builds a queue. With a breaker but no fallback, rejected reads fail although an expired value is available.',
    detection:
      "Watch read latency and errors at the frontend together with the store's queue length and the breaker's state.",
    prevention: 'Put a circuit breaker in front of the store, and serve expired values while it is open.',
  },
  claims: [resilience],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-breaker',
      about: 'every miss waits for the store, building a queue that outlasts the outage',
      switches: { hasBreaker: false },
      expect: ['spread-failure', 'too-stale'],
      scenario,
    }),
    defineFlaw({
      name: 'no-fallback',
      about: 'a read that the breaker rejects fails, although a stale value is available',
      switches: { fallsBack: false, staleMs: 0 },
      expect: ['spread-failure'],
      scenario,
    }),
  ],
});

export const resilientCache = defineTarget({
  name: 'resilient-cache',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P11 + P9',
  worlds: ['sim', 'docker'],
  roles: () => ({ f1: 'front', k1: 'cache', s1: 'store' }),
  defaultNodes: 3,
  clientRole: 'front',
  reference,
  node: resilientCacheNode,
  clients: { register: browser((answer) => field(answer, 'value')) },
  patterns: [slowStore],
});
