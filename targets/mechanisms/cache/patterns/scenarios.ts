/** The loads, faults and checks of the cache's patterns, and what differs on containers. */

import { unlessTooBusy } from '../../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { staleness } from '../../../../checkers/consistency/staleness.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { Scenario } from '../../../../harness/core/model/target.ts';
import { often, usual, within } from '../../parts/scenario.ts';
import { bounds } from '../checkers/bounds.ts';
import { hitRate } from '../checkers/hit-rate.ts';
import { queries } from '../checkers/queries.ts';
import { stampede } from '../checkers/stampede.ts';
import { texts } from '../checkers/texts.ts';
import { warmth } from '../checkers/warmth.ts';
import { reference } from '../settings.ts';

/** Whatever is lost on the way: a value lives so long, and may be under way before and after. */
export const staleWithinMs = reference.ttlMs + 1200;

export const always = [bounds(), onlyAsPlanned(unlessTooBusy(queries(), 50)), crashes()];

/** Reads, mostly, of few keys. */
export const reads: Scenario = {
  ...usual,
  workload: 'register',
  workloadOptions: { readShare: 0.97, keys: 3, operationsPerKey: 100_000, staleWithinMs },
  concurrency: 60,
  rate: 300,
  leastSuccess: 0.1,
  faults: [],
  checkers: [unlessTooBusy(stampede(), 400), ...always],
};
export const slowStore = { ...often('dependency', { role: 'store', latencyMs: 250 }), lasts: within(1000, 2000) };

const warmUp = {
  nemesis: 'operator',
  options: { role: 'front', target: 'random', command: { warm: true } },
  first: within(2000, 2300),
  lasts: within(100, 200),
};

/** A hundred keys that are loaded anew together, before they expire. */
export const warmed: Scenario = {
  ...reads,
  workloadOptions: { ...reads.workloadOptions, readShare: 1, keys: 100 },
  rate: 400,
  duration: seconds(7),
  // Time enough to fill a cold cache.
  settings: { ttlMs: 3000, jitter: 0.5, loadMs: 80, timeoutMs: 1500, leaseMs: 1500 },
  faults: [warmUp],
  checkers: [onlyAsPlanned(stampede({ atMost: 1, inAll: 28, fromMs: 2000 })), ...always],
};

/** A few pages that would all expire within the run, were they not warmed before. */
export const keptWarm: Scenario = {
  ...reads,
  workload: 'pages',
  workloadOptions: { pages: 6 },
  concurrency: 10,
  rate: 40,
  duration: seconds(4.5),
  settings: { ttlMs: 3000, jitter: 0, timeoutMs: 1000 },
  faults: [warmUp],
  checkers: [...[warmth(), texts(1500)].map((checker) => onlyAsPlanned(unlessTooBusy(checker))), ...always],
};

/** Pages that many read fit into the cache, and the archive does not. */
export const crawled: Scenario = {
  ...reads,
  workload: 'pages',
  // A storm may take all the first writes, and a run in which none succeeds proves nothing.
  workloadOptions: { pages: 60, crawlerShare: 0.7, rewriteShare: 0.005 },
  duration: seconds(6),
  settings: { capacity: 30, loadMs: 10, ttlMs: 60_000 },
  checkers: [onlyAsPlanned(unlessTooBusy(hitRate(), 400)), ...always],
};

/** On containers a moment without a processor must not look like a cache that is down. */
export const patient = { lookupWorkers: 20, timeoutMs: 1000, leaseMs: 1500 };

export const slowStoreInDocker: Partial<Scenario> = {
  rate: 100,
  settings: patient,
  faults: [{ ...slowStore, first: within(500, 1000), lasts: seconds(3) }],
};

/** Half the load, before a store that is slower still. */
export const warmedInDocker: Partial<Scenario> = {
  rate: 200,
  duration: seconds(16),
  settings: { ...patient, ...warmed.settings, ttlMs: 8000, jitter: 0.7, loadMs: 260, timeoutMs: 1900, leaseMs: 3000 },
  faults: [{ ...warmUp, first: within(5000, 5300) }],
  checkers: [onlyAsPlanned(unlessTooBusy(stampede({ inAll: 28, fromMs: 5000 }), 400)), ...always],
};

export const overtakenInDocker: Partial<Scenario> = {
  rate: 120,
  duration: seconds(10),
  workloadOptions: { ...reads.workloadOptions, readShare: 0.85, keys: 40, staleWithinMs: 7000 },
  settings: { ...patient, workers: 40, ttlMs: 4000 },
  faults: [{ ...slowStore, options: { role: 'store', latencyMs: 450 }, first: within(300, 600), lasts: seconds(7) }],
  checkers: [...reads.checkers, onlyAsPlanned(unlessTooBusy(staleness({ withinMs: 1800 }), 500))],
};

/** TCP repeats what is lost: only a cut loses a message for good. */
export const cutOffInDocker: Partial<Scenario> = {
  rate: 100,
  duration: seconds(10),
  workloadOptions: { ...reads.workloadOptions, readShare: 0.92, keys: 40, staleWithinMs: reference.ttlMs + 2500 },
  faults: [
    { nemesis: 'loss', options: { role: 'cache', target: 'all', share: 1 }, first: seconds(2), lasts: seconds(2.5) },
  ],
};

/** A third of the pages, and about a third of the load. */
export const crawledInDocker: Partial<Scenario> = {
  rate: 90,
  duration: seconds(11),
  workloadOptions: { pages: 20, crawlerShare: 0.7 },
  settings: { ...crawled.settings, ...patient, capacity: 12 },
  checkers: [onlyAsPlanned(unlessTooBusy(hitRate({ filledAfterMs: 4000 }), 600)), ...always],
};
