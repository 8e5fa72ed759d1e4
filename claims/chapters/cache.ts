/** M11: Cache. */

import { seconds } from '../../harness/core/model/define.ts';
import type { Scenario } from '../../harness/core/model/pattern.ts';
import { callsBetween, shareOf } from '../../targets/compositions/checkers/figures.ts';
import { allAs, numbered } from '../../targets/compositions/parts/host.ts';
import { field } from '../../targets/mechanisms/parts/fields.ts';
import { notesOf } from '../../targets/mechanisms/parts/notes.ts';
import { compared, grows, type Rule, ratio, rises, shrinks, varying } from '../comparisons.ts';
import { advice, beyond, counterexample, type Evidence, remarked, rowsOf, untried } from '../evidence.ts';
import { type Gauge, greatest, latency, peak, throughput, total } from '../gauges.ts';
import { claimed, detects, keeps, onContainers, resolves, shows } from '../patterns.ts';
import { changed, fault, flatOut, flawed, loaded, onlyReads, onlyWrites, type Setup } from '../setups.ts';

const uncached = { ttlMs: 0, staleMs: 0, refresh: 'none', sharesLookups: false };
const cached = { ttlMs: 60_000, refresh: 'lease', sharesLookups: true };
const reads = (changes: Partial<Scenario>): Setup =>
  loaded('cache', {
    workloadOptions: { readShare: 0.97, casShare: 0, keys: 10, operationsPerKey: 100_000 },
    concurrency: 20,
    ...changes,
  });
const withAndWithout = (gauge: Gauge, changes: Partial<Scenario>, rule: Rule): Evidence =>
  varying(
    gauge,
    [
      'where every read costs the store 20 ms',
      reads({ ...changes, settings: { ...uncached, loadMs: 20, ...changes.settings } }),
    ],
    ['with the cache, at 3 % writes', { settings: cached }],
    rule,
  );

export const cacheIsFaster = withAndWithout(latency(50, 'read'), {}, ratio(0.05, 0.5));
export const cacheScales = withAndWithout(
  throughput,
  { ...flatOut(8), duration: seconds(2), settings: { workers: 1 } },
  ratio(10, 100),
);

const storeLoads = total('cache_store_loads_total');
const missRate: Gauge = {
  what: "percent of the readers' requests that missed",
  of: (history) =>
    100 *
    shareOf(
      callsBetween(history, seconds(2)).filter(({ input }) => input === 'reader'),
      ({ completion }) => completion.type !== 'ok' || field(completion.output, 'tier') === 'store',
    ),
};
const pages = [
  'with space for all pages',
  loaded('cache', {
    workload: 'pages',
    rate: 150,
    duration: seconds(4),
    settings: { ttlMs: 60_000, loadMs: 20, capacity: 100, weighsNewcomers: false },
  }),
] as const;
const underPressure = (gauge: Gauge): Evidence =>
  varying(gauge, pages, ['for a quarter of them', { settings: { capacity: 5 } }], grows());
export const missesShow = underPressure(missRate);
export const staleShows = detects('cache lost-invalidation');

const coldAgain = reads({
  workloadOptions: { ...onlyReads, keys: 60 },
  duration: seconds(6),
  settings: { ...cached, loadMs: 10 },
  faults: [fault('kill', { role: 'cache', target: 'all' }, 3, 0.01)],
});

function instances(count: number): Setup {
  const setup = loaded('cache', {
    ...flatOut(8 * count),
    workloadOptions: { ...onlyReads, keys: 300 },
    settings: { ...uncached, lookupMs: 10, loadMs: 0, timeoutMs: 2000 },
  });
  return {
    ...setup,
    target: { ...setup.target, roles: () => ({ f1: 'front', s1: 'store', ...allAs('cache', numbered('k', count)) }) },
  };
}

export const cacheRows = rowsOf('cache/', {
  'provides-low-latency': cacheIsFaster,
  'provides-reduced-load': withAndWithout(storeLoads, {}, shrinks(5)),
  'failure-stale-data requires-ttl': shows('cache lost-invalidation'),
  'failure-stampede stampede-symptom stampede-cause-herd': shows('cache everybody-loads'),
  'stampede-prevent-lock': remarked(
    shows('cache everybody-loads'),
    'That is a lock for which the others wait; the code that the document prints does not (cache/stampede-lock-code).',
  ),
  'stampede-lock-code': claimed('cache get-with-lock', 'cache/stampede-lock-code'),
  'recovery-warming': varying(
    storeLoads,
    ['for single keys, where all cache nodes restart empty', coldAgain],
    [
      'where a front then warms them in one query',
      { faults: [...coldAgain.scenario.faults, fault('operator', { target: 'f1', command: { warm: true } }, 3.05)] },
    ],
    shrinks(1.3),
  ),
  'recovery-jittered-expiry stampede-cause-expiry stampede-prevent-jitter': shows('cache equal-lifetimes'),
  'redis-use-timeline redis-use-sessions redis-use-analytics': beyond('It says what one company uses Redis for.'),
  'stampede-detect-latency': rises('cache everybody-loads', {
    what: 'longest query at the store in ms',
    of(history) {
      const begun = new Map(notesOf<{ id: number }>(history, 'load').map(({ id, at }) => [id, at]));
      return greatest(
        notesOf<{ id: number }>(history, 'loaded').map(({ id, at }) => (at - (begun.get(id) ?? at)) / 1e6),
      );
    },
  }),
  'stampede-detect-misses': rises('cache everybody-loads', total('cache_misses_total'), 1.5),
  'stampede-prevent-background': varying(
    {
      what: 'most queries for one key at the store at once, after the first second',
      of: (history) =>
        greatest(notesOf<{ same: number }>(history, 'load').map(({ at, same }) => (at > seconds(1) ? same : 0))),
    },
    [
      'where popular keys expire, and everybody loads them',
      reads({
        rate: 300,
        concurrency: 60,

        duration: seconds(4),
        workloadOptions: { ...onlyReads, keys: 3 },
        settings: { refresh: 'none', jitter: 0 },
      }),
    ],
    [
      'where a front loads them anew before that',
      { faults: [{ ...fault('operator', { target: 'f1', command: { warm: true } }, 1, 0.1), gap: seconds(0.9) }] },
    ],
    shrinks(),
  ),
  'memory-symptom-misses metric-hit-rate metric-miss-rate deploy-monitoring': missesShow,
  'memory-symptom-performance metric-get-latency': underPressure(latency(50, 'get')),
  'memory-cause-limit memory-detect-evictions daily-evictions metric-evictions': underPressure(
    total('cache_evictions_total'),
  ),
  'memory-detect-usage metric-memory': underPressure(peak('cache_memory_utilization_percent')),
  'memory-cause-policy memory-eviction-policy': shows('cache everybody-gets-in'),
  'memory-more': resolves('cache everybody-gets-in'),
  'memory-data-structures': untried('The reference counts entries, and not their bytes.'),
  'memory-warming': varying(
    missRate,
    ['with space for a quarter of the pages', changed(pages[1], { settings: { capacity: 5 } })],
    [
      'where the cache is warmed twice a second',
      { faults: [{ ...fault('operator', { role: 'front', command: { warm: true } }, 1, 0.1), gap: seconds(0.4) }] },
    ],
    shrinks(),
  ),
  'hot-key-symptom hot-key-cause hot-key-detection': varying(
    peak('cache_queue_length'),
    [
      'with evenly used keys',
      changed(flawed('cache one-node-a-key'), { workloadOptions: { ...onlyReads, keys: 30 }, duration: seconds(3) }),
    ],
    [
      'where one key has 90 % of the reads',
      { workloadOptions: { ...onlyReads, keys: 30, distribution: 'hot', hotShare: 0.9 } },
    ],
    grows(),
  ),
  'hot-key-replicate scaling-read-replicas': remarked(
    keeps('cascade spread-hot-keys', 'chain'),
    'LoadImbalance, the next state, stayed away. The copies are at read replicas there, and not at cache nodes.',
  ),
  'hot-key-virtual-nodes': remarked(
    counterexample(shows('cache one-node-a-key')),
    'Keys are placed by rendezvous hashing there, which is as even as any number of virtual nodes: one key is still on one node.',
  ),
  'hot-key-client-cache': resolves('cache one-node-a-key'),
  'deploy-hierarchy deploy-memory-plan deploy-failover deploy-test-warming daily-slow-queries': advice,
  'daily-staleness': staleShows,
  'metric-set-latency': varying(
    latency(50, 'write'),
    ['with all nodes well', reads({ workloadOptions: onlyWrites })],
    ['with slow cache nodes', { faults: [fault('slow', { role: 'cache', target: 'all' })] }],
    grows(),
  ),
  'daily-network metric-network metric-connections': untried('The reference counts neither bytes nor connections.'),
  'scaling-horizontal': compared(
    throughput,
    { 'with one cache node at 10 ms a request': instances(1), 'with four': instances(4) },
    grows(3),
  ),
  'scaling-geographic': untried('The reference has one pool, and no regions.'),
  'hit-rate-typical': claimed('cache three-tiers', 'cache/hit-rate-typical'),
  'latency-l1 latency-l2 latency-l3': onContainers('cache three-tiers', 'cache/latency-by-tier'),
});
