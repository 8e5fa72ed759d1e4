import { staleness } from '#checkers/consistency/staleness';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/cache/cards';
import { often, within } from '../../parts/scenario.ts';
import { above } from '../../parts/signals.ts';
import { warming } from './claims.ts';
import { editsInEveryTier, racingWrites, racingWritesInDocker, slowReloads } from './edits.ts';
import { cutOffInDocker, keptWarm, overtakenInDocker, reads, slowStore, staleWithinMs } from './scenarios.ts';

export const staleData = definePattern({
  ...cards.staleData,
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
      name: 'slow-reloads',
      about: "values expire by their TTL and are reloaded once, even while the nodes' wall clocks are set back",
      scenario: slowReloads,
    },
    {
      name: 'three-tiers-stale',
      about:
        'browsers and frontends also cache values, each for its own TTL, and readers are served without the cache nodes',
      scenario: editsInEveryTier,
      inDocker: { rate: 100, faults: [slowStore] },
    },
    {
      name: 'racing-writes',
      about: 'writes race with fills and warming while nodes restart, and no reader gets an invalidated value',
      scenario: racingWrites,
      inDocker: racingWritesInDocker,
    },
  ],
});
