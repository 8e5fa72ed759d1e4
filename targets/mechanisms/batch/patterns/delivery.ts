/** A control that checks each item against the store's request log, in slow motion. */

import { crashes } from '#checkers/availability/crashes';
import { needlessRejections } from '#checkers/traffic/needless-rejections';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { seconds } from '#harness/core/model/define';
import { definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/batch/cards';
import { within } from '../../parts/scenario.ts';
import { degradedRepeatedly } from '../../parts/slow-motion.ts';
import { backPressure } from '../checkers/back-pressure.ts';
import { delivery } from '../checkers/delivery.ts';

const bufferItems = 12;

export const itemDelivery = definePattern({
  ...cards.delivery,
  worlds: ['sim'],
  controls: [
    {
      name: 'unreliable-store',
      about: "the store fails, is slow or hangs, and every item is checked against the store's request log",
      scenario: {
        workload: 'items',
        workloadOptions: { poisonShare: 0.15, boundaryShare: 0 },
        concurrency: 30,
        rate: 3,
        duration: seconds(120),
        // Long enough for all attempts of a batch and of its parts.
        settle: seconds(40),
        observeEvery: seconds(10),
        settings: {
          logsRequests: true,
          batchItems: 5,
          batchMs: 2500,
          bufferItems,
          storeMs: 50,
          attempts: 2,
          attemptMs: 3500,
        },
        faults: [
          // The next batch then arrives while one is being synced.
          {
            nemesis: 'disk-slow',
            options: { role: 'store', byMs: 300 },
            first: within(1000, 3000),
            lasts: seconds(60),
          },
          degradedRepeatedly(
            { role: 'store' },
            [{ failureRate: 0.4 }, { failureRate: 0.7 }, { latencyMs: 1000 }, { latencyMs: 5000 }],
            {
              pause: within(1000, 4000),
              lasts: within(6000, 14_000),
            },
          ),
        ],
        checkers: [
          delivery,
          onlyAsPlanned(backPressure(bufferItems)),
          onlyAsPlanned(needlessRejections({ capacity: bufferItems, error: 'too many items wait' })),
          crashes(),
        ],
      },
    },
  ],
});
