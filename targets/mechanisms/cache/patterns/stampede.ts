/** The pattern `cache/stampede`: many identical queries when values expire. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { okShare } from '#checkers/availability/ok-share';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { defineFlaw, definePattern, defineSignal } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/cache/cards';
import { above } from '../../parts/signals.ts';
import { hitRate } from '../checkers/hit-rate.ts';
import { reloads } from '../checkers/reloads.ts';
import { ifQueriesAreFast, stampede } from '../checkers/stampede.ts';
import { texts } from '../checkers/texts.ts';
import { getWithLock, lockBasedRefresh } from './claims.ts';
import { always, reads, slowStore, slowStoreInDocker, warmed, warmedInDocker } from './scenarios.ts';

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

export const stampedes = definePattern({
  ...cards.stampede,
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
          reloads(),
          onlyAsPlanned(unlessTooBusy(hitRate(), 400)),
          ...always,
        ],
      },
    },
  ],
});
