/** The `cache` target and its patterns: stampedes, stale data, evictions and hot keys. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { okShare } from '../../../checkers/availability/ok-share.ts';
import { staleness } from '../../../checkers/consistency/staleness.ts';
import { deadline } from '../../../checkers/traffic/deadline.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineSignal, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import { field } from '../parts/fields.ts';
import { often, within } from '../parts/scenario.ts';
import { above, portion } from '../parts/signals.ts';
import { cacheNode } from './cache.ts';
import { hitRate } from './checkers/hit-rate.ts';
import { ifQueriesAreFast, stampede } from './checkers/stampede.ts';
import { texts } from './checkers/texts.ts';
import { browser } from './client.ts';
import {
  getWithLock,
  lockBasedRefresh,
  moreMemory,
  nearCache,
  tierLatency,
  typicalHitRate,
  warming,
} from './patterns/claims.ts';
import {
  always,
  crawled,
  crawledInDocker,
  cutOffInDocker,
  keptWarm,
  overtakenInDocker,
  reads,
  slowStore,
  slowStoreInDocker,
  staleWithinMs,
  warmed,
  warmedInDocker,
} from './patterns/scenarios.ts';
import { reference } from './settings.ts';
import { pages } from './workloads/pages.ts';

const recovery = { detectionTime: '1-5s', recoveryTime: '1-10s' };

const storeBacklog = (fromMs: number, limit = 9) =>
  above('store-load', 'Backend latency spikes, cache miss rate increases', {
    metric: 'cache_store_queue_length',
    limit,
    fromMs,
    what: 'queries waited',
  });

/** A cold cache also backs up the store, and a dozen of 100 keys may expire together by chance. */
const storeBacklogWhenWarm = defineSignal({
  ...storeBacklog(0),
  fires: (history) => storeBacklog((history.header.schedule[0]?.at ?? 0) / 1e6, 16).fires(history),
});

const stampedes = definePattern({
  id: 'cache/stampede',
  title: 'Cache Stampedes',
  card: {
    section: 'M11: Cache (P11), Common Failure Patterns, 1',
    symptoms: 'Sudden load spikes on backend when cache expires',
    causes: 'Popular keys expiring simultaneously, thundering herd',
    detection: 'Backend latency spikes, cache miss rate increases',
    prevention: 'Staggered TTLs with jitter; Lock-based cache refresh; Background refresh processes',
    resolution: 'Lock-based cache refresh',
    ...recovery,
  },
  resolution: lockBasedRefresh,
  claims: [getWithLock],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'everybody-loads',
      about: 'every cache miss queries the store, even if the key is already being loaded',
      switches: { refresh: 'none' },
      expect: ['cache-stampede'],
      scenario: { ...reads, faults: [slowStore] },
      inDocker: slowStoreInDocker,
      signal: storeBacklog(0),
    }),
    defineFlaw({
      name: 'get-with-lock',
      about: "the specification's `get_with_lock`: clients that do not get the lock query the store anyway after 0.1 s",
      switches: { refresh: 'document' },
      expect: ['cache-stampede'],
      scenario: { ...reads, faults: [slowStore] },
      inDocker: slowStoreInDocker,
      signal: storeBacklog(0),
    }),
    defineFlaw({
      name: 'equal-lifetimes',
      about: 'TTLs have no jitter, so values that were loaded together expire together',
      switches: { jitter: 0 },
      expect: ['cache-stampede'],
      scenario: warmed,
      inDocker: warmedInDocker,
      signal: storeBacklogWhenWarm,
    }),
  ],
  controls: [
    {
      name: 'get-with-lock-quick',
      about: "the specification's `get_with_lock` with a store that always responds within 0.1 s",
      scenario: {
        ...reads,
        workload: 'pages',
        workloadOptions: { pages: 3 },
        settings: { refresh: 'document', loadMs: 30 },
        // Any additional fault would make queries slower than that.
        checkers: [
          onlyAsPlanned(ifQueriesAreFast(unlessTooBusy(stampede({ fromMs: 500 }), 20))),
          ...[texts(500), okShare({ least: 0.998 })].map((checker) => onlyAsPlanned(unlessTooBusy(checker, 100))),
          ...always,
        ],
      },
    },
  ],
});

const staleData = definePattern({
  id: 'cache/stale-data',
  title: 'Stale data',
  card: {
    section: 'M11: Cache (P11), Core Specification',
    symptoms: 'Failure Mode: Stale data, Cache stampede',
    prevention: 'Requires: InvalidationStrategy, TTLConfig',
    resolution: 'Recovery: Cache warming, Jittered expiry',
    ...recovery,
  },
  resolution: warming,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'late-fill',
      about: 'a value that was loaded before a write is stored after it, and stays until it expires',
      switches: { refusesLateFills: false },
      expect: ['too-stale'],
      scenario: {
        ...reads,
        workloadOptions: { ...reads.workloadOptions, readShare: 0.9, keys: 20 },
        settings: { workers: 30 },
        duration: seconds(6),
        // A write easily overtakes a slow query. Without message loss, staleness is bounded by the query time.
        faults: [{ ...slowStore, lasts: within(2500, 3500) }],
        checkers: [...reads.checkers, onlyAsPlanned(staleness({ withinMs: 800 }))],
      },
      inDocker: overtakenInDocker,
      signal: above('late-fills', 'Stale data', {
        metric: 'cache_late_fills_total',
        limit: 0,
        what: 'values were cached after a write had replaced them',
      }),
    }),
    defineFlaw({
      name: 'lost-invalidation',
      about: 'values never expire, so a lost invalidation leaves a stale value forever',
      switches: { expires: false },
      expect: ['too-stale'],
      scenario: {
        ...reads,
        workloadOptions: { ...reads.workloadOptions, readShare: 0.98, keys: 18 },
        duration: seconds(8),
        faults: [{ ...often('loss', { target: 'all', share: 0.5 }), lasts: within(2000, 3000) }],
      },
      inDocker: cutOffInDocker,
      signal: above('old-values', 'Stale data', {
        metric: 'cache_served_age_milliseconds',
        limit: staleWithinMs,
        what: 'ms was the age of a served value',
      }),
    }),
  ],
  controls: [
    {
      name: 'kept-warm',
      about: 'a frontend warms the cache before its values expire, so no reader waits for the store',
      scenario: keptWarm,
    },
    {
      name: 'three-tiers-stale',
      about: 'browsers and frontends also cache values, and staleness is bounded by the sum of all TTLs',
      scenario: {
        ...reads,
        workloadOptions: { ...reads.workloadOptions, staleWithinMs: staleWithinMs + 500 },
        settings: { browserMs: 200, edgeMs: 300 },
        concurrency: 10,
        faults: [slowStore],
      },
    },
  ],
});

const evictions = portion('eviction-rate', 'Monitor eviction rates, memory usage', {
  metric: 'cache_evictions_total',
  of: 'cache_misses_total',
  limit: 0.8,
  what: 'all misses caused an eviction',
});

const eviction = definePattern({
  id: 'cache/eviction',
  title: 'Memory Pressure and Evictions',
  card: {
    section: 'M11: Cache (P11), Common Failure Patterns, 2',
    symptoms: 'Unexpected cache misses, performance degradation',
    causes: 'Memory limits reached, poor eviction policy',
    detection: 'Monitor eviction rates, memory usage',
    resolution: 'Increase memory allocation; Optimize data structures; Tune eviction policies; Implement cache warming',
    ...recovery,
  },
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
        settings: { browserMs: 400, edgeMs: 1000, ttlMs: 5000, loadMs: 10 },
        checkers: [...crawled.checkers, onlyAsPlanned(unlessTooBusy(hitRate({ tier: 'edge', atLeast: 0.1 })))],
      },
      // A lower rate, so that the measured latency is that of the tiers and not of queueing.
      inDocker: { rate: 100, duration: seconds(10), workloadOptions: { pages: 60, distribution: 'zipf' } },
    },
  ],
});

const hotKeys = definePattern({
  id: 'cache/hot-key',
  title: 'Hot Key Problems',
  card: {
    section: 'M11: Cache (P11), Common Failure Patterns, 3',
    symptoms: 'Uneven load across cache nodes, some nodes overloaded',
    causes: 'Popular keys concentrated on few nodes',
    detection: 'Per-node metrics showing imbalance',
    resolution:
      'Replicate hot keys across multiple nodes; Use consistent hashing with more virtual nodes; Implement client-side caching for hot data',
    ...recovery,
  },
  resolution: nearCache,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'one-node-a-key',
      about: 'concurrent reads are not coalesced, so every read of a hot key goes to the same cache node',
      switches: { sharesLookups: false },
      expect: ['late-answer'],
      scenario: {
        ...reads,
        workloadOptions: { ...reads.workloadOptions, distribution: 'hot', hotShare: 0.9, readShare: 0.998 },
        concurrency: 200,
        rate: 400,
        settings: { lookupMs: 3 },
        checkers: [deadline({ withinMs: 200 }), crashes()],
      },
      inDocker: {
        rate: 80,
        settings: { lookupMs: 22, timeoutMs: 1500, leaseMs: 1500 },
        checkers: [unlessTooBusy(deadline({ withinMs: 200, slackMs: 1100 }), 300), crashes()],
      },
      signal: above('busy-node', 'Per-node metrics showing imbalance', {
        metric: 'cache_queue_length',
        limit: 20,
        what: 'lookups waited',
      }),
    }),
  ],
});

export const cache = defineTarget({
  name: 'cache',
  kind: 'mechanism',
  label: 'P11',
  worlds: ['sim', 'docker'],
  roles: () => ({ f1: 'front', f2: 'front', k1: 'cache', k2: 'cache', k3: 'cache', s1: 'store' }),
  defaultNodes: 6,
  clientRole: 'front',
  reference,
  node: cacheNode,
  clients: { register: browser((answer) => field(answer, 'value')), pages: browser((answer) => answer) },
  workloads: [pages],
  checkers: { stampede, 'hit-rate': hitRate },
  patterns: [stampedes, staleData, eviction, hotKeys],
});
