/** The pattern `cache/eviction`: a full cache that evicts the wrong values. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/cache/cards';
import { ratioAbove } from '../../parts/signals.ts';
import { hitRate } from '../checkers/hit-rate.ts';
import { moreMemory, tierLatency, typicalHitRate } from './claims.ts';
import { oneAtATime } from './edits.ts';
import { crawled, crawledInDocker } from './scenarios.ts';

const evictions = ratioAbove('eviction-rate', 'Most misses evict another entry', {
  metric: 'cache_evictions_total',
  of: 'cache_misses_total',
  limit: 0.8,
  what: 'all misses caused an eviction',
});

export const eviction = definePattern({
  ...cards.eviction,
  resolution: moreMemory,
  claims: [typicalHitRate, tierLatency],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'everybody-gets-in',
      about: 'every loaded value evicts the least recently used one, so a crawler flushes the cache',
      switches: { weighsNewcomers: false },
      expect: ['low-hit-rate'],
      scenario: crawled,
      inDocker: crawledInDocker,
      signal: evictions,
    }),
  ],
  controls: [
    {
      name: 'three-tiers',
      about: 'browsers, frontends and cache nodes all cache popular pages, each tier with a longer TTL',
      scenario: {
        ...crawled,
        workloadOptions: { pages: 200, distribution: 'zipf', rewriteShare: 0.005 },
        concurrency: 10,
        duration: seconds(4),
        settings: { browserMs: 400, edgeMs: 1000, ttlMs: 5000, loadMs: 10 },
        checkers: [...crawled.checkers, onlyAsPlanned(unlessTooBusy(hitRate({ tier: 'edge', atLeast: 0.1 })))],
      },
      // A lower rate, so that the measured latency is that of the tiers and not of queueing.
      inDocker: { rate: 100, duration: seconds(10), workloadOptions: { pages: 60, distribution: 'zipf' } },
    },
    {
      name: 'one-at-a-time',
      about: 'a single client reads more pages than fit, and gets exactly the hits that the eviction policy predicts',
      scenario: oneAtATime,
      inDocker: { rate: 100 },
    },
  ],
});
