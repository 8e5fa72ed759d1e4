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
import { above, ratioAbove } from '../parts/signals.ts';
import { cacheNode } from './cache.ts';
import { expiry } from './checkers/expiry.ts';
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
  onlyReads,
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
  above('store-load', 'Queries pile up at the store as misses rise', {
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
    section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 1',
    symptoms:
      'Database load spikes when popular cache entries expire, and the database runs many identical queries at once.',
    causes:
      'Every client that misses loads the value itself, or many entries expire together because they have the same TTL. A refresh lock does not help if waiting clients give up before the query finishes.',
    detection: "Watch the store's queue length together with the miss rate, and count concurrent queries per key.",
    prevention:
      'Let one client load each key under a lease while the others wait or use the expired value, and add jitter to TTLs.',
    resolution:
      "The specification's refresh lock does not end the stampede in these runs. Its waiters query the store after 0.1 s, and it does nothing for different keys that expire together.",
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
    section: 'Mechanism Specifications, M11: Cache (P11), Core Specification',
    symptoms: 'Reads keep returning a value that was overwritten in the store seconds ago or longer.',
    causes:
      'A slow cache fill stores an old value after the write has invalidated the key, or the invalidation is lost and the entry has no TTL.',
    detection: 'Track the age of served entries, and compare a sample of cached values with the store.',
    prevention:
      'Reject a fill if the key was written since the miss (leases), and give every entry a TTL so that a lost invalidation expires.',
    resolution:
      'Warming the cache does not reliably help. It replaces the current entries once, but the next late fill or lost invalidation makes them stale again, so remove the cause first.',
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
      signal: above('late-fills', 'The cache holds values that have been overwritten', {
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
      signal: above('old-values', 'The cache holds values that have been overwritten', {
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
      name: 'only-reads',
      about: "nothing is written, so values must expire by their TTL, even while the cache's wall clock is set back",
      scenario: onlyReads,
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

const evictions = ratioAbove('eviction-rate', 'Most misses evict another entry', {
  metric: 'cache_evictions_total',
  of: 'cache_misses_total',
  limit: 0.8,
  what: 'all misses caused an eviction',
});

const eviction = definePattern({
  id: 'cache/eviction',
  title: 'Memory Pressure and Evictions',
  card: {
    section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 2',
    symptoms: 'The hit rate drops and database load rises while a crawler or batch job is running.',
    causes: 'The cache is full, and plain LRU admits every value. Keys that are read only once evict the popular ones.',
    detection: 'Compare evictions with misses. If nearly every miss evicts an entry, the cache is thrashing.',
    prevention:
      'Admit a new value only if it is requested more often than the entry that it would evict, or let scans bypass the cache.',
    resolution: 'Add capacity until the working set fits.',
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
    section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 3',
    symptoms: 'One cache node is saturated and its lookups are slow, while the other nodes are nearly idle.',
    causes:
      'Each key lives on one node, and frontends send every read of a popular key there, even when an identical lookup is in flight.',
    detection:
      'Compare queue length and request rate across cache nodes, then list the most requested keys of the busiest one.',
    prevention:
      'Coalesce concurrent lookups of a key in each frontend. Virtual nodes do not help, because they cannot split a single key.',
    resolution: 'Cache the hot values in the frontends for a short time, such as one second.',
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
      signal: above('busy-node', 'One cache node is far busier than the rest', {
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
  faultModel: { excludes: [] },
  label: 'P11',
  worlds: ['sim', 'docker'],
  roles: () => ({ f1: 'front', f2: 'front', k1: 'cache', k2: 'cache', k3: 'cache', s1: 'store' }),
  defaultNodes: 6,
  clientRole: 'front',
  reference,
  node: cacheNode,
  backgroundWork: [
    {
      name: 'serving from the cache',
      // The lock of the specification's `get_with_lock` outlives a dead holder by 30 s, and its key is not cached until then.
      progress: ({ metrics }) => (metrics.cache_locks_total === undefined ? metrics.cache_hits_total : undefined),
    },
  ],
  clients: { register: browser((answer) => field(answer, 'value')), pages: browser((answer) => answer) },
  workloads: [pages],
  checkers: { stampede, expiry, 'hit-rate': hitRate },
  patterns: [stampedes, staleData, eviction, hotKeys],
});
