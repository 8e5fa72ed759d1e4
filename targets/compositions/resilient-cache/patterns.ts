/** The resilient cache as a target, and its pattern: a store that is too slow for a while. */

import { crashes } from '../../../checkers/availability/crashes.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { Claim, Scenario } from '../../../harness/core/model/pattern.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import { browser } from '../../mechanisms/cache/client.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { answeredWithin } from '../../mechanisms/parts/recovery.ts';
import { usual, within } from '../../mechanisms/parts/scenario.ts';
import { callsInFault, percent, shareOf } from '../checkers/figures.ts';
import { freshInCalm, inTime } from '../checkers/promises.ts';
import { reference, resilientCacheNode } from './resilient-cache.ts';

/** By then a breaker has had the time to open. */
const readsInOutage = (history: History): readonly Operation[] =>
  callsInFault(history, seconds(1.2)).filter(({ action }) => action === 'read');
const withinMs = 200;

const scenario: Scenario = {
  ...usual,
  workload: 'register',
  // During a fault any value will do that was ever written.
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
    inTime({
      anomaly: 'spread-failure',
      when: 'Of the reads while the store was slow',
      withinMs,
      atLeast: 0.75,
      calls: readsInOutage,
    }),
    freshInCalm(1200, 2500),
  ],
};

const resilience: Claim = {
  id: 'compositions/valid-cache-breaker',
  quote: 'Resilient caching',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined || readsInOutage(fixed).length === 0) return undefined;
    const quick = (run: History): number => shareOf(readsInOutage(run), answeredWithin(withinMs));
    const missing = flawed.header.variant.hasBreaker === false ? 'the breaker' : 'old values to fall back on';
    return {
      measured: `while the store answered nothing in time, ${percent(quick(fixed))} of the reads were served within ${withinMs} ms; without ${missing} ${percent(quick(flawed))}`,
      holds: quick(fixed) > quick(flawed),
    };
  },
};

const slowStore = definePattern({
  id: 'resilient-cache/slow-store',
  title: 'A slow store behind the cache',
  card: {
    section: 'Valid Compositions, P11 + P9',
    symptoms: 'Backend latency spikes, cache miss rate increases',
    prevention: 'Cache + Circuit Breaker: P11 + P9: Resilient caching',
  },
  claims: [resilience],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-breaker',
      about: 'every miss waits for the store, and adds to a queue that outlasts the trouble',
      switches: { hasBreaker: false },
      expect: ['spread-failure', 'too-stale'],
      scenario,
    }),
    defineFlaw({
      name: 'no-fallback',
      about: 'what the breaker turns away fails, although an old value is at hand',
      switches: { fallsBack: false, staleMs: 0 },
      expect: ['spread-failure'],
      scenario,
    }),
  ],
});

export const resilientCache = defineTarget({
  name: 'resilient-cache',
  kind: 'mechanism',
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
