/** The `cache` target and its patterns: stampedes, stale data, evictions and hot keys. */

import { defineTarget } from '../../catalogue/define.ts';
import { field } from '../parts/fields.ts';
import { cacheNode } from './cache.ts';
import { expiry } from './checkers/expiry.ts';
import { hitRate } from './checkers/hit-rate.ts';
import { stampede } from './checkers/stampede.ts';
import { browser } from './client.ts';
import { eviction } from './patterns/eviction.ts';
import { hotKeys } from './patterns/hot-key.ts';
import { staleData } from './patterns/stale-data.ts';
import { stampedes } from './patterns/stampede.ts';
import { reference } from './settings.ts';
import { pages } from './workloads/pages.ts';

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
