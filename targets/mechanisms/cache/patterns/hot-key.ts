/** The pattern `cache/hot-key`: one key that saturates its cache node. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { deadline } from '#checkers/traffic/deadline';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/cache/cards';
import { above } from '../../parts/signals.ts';
import { nearCache } from './claims.ts';
import { reads } from './scenarios.ts';

export const hotKeys = definePattern({
  ...cards.hotKey,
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
