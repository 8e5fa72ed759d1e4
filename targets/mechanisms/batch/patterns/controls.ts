/** What batching promises beside one outcome for each item: when a batch goes, that it is sent again, and how much may wait. */

import { backlog } from '../../../../checkers/availability/backlog.ts';
import { unlessTooBusy } from '../../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { type ServedOptions, served } from '../../../../checkers/availability/served.ts';
import { inCalm } from '../../../../checkers/lib/calm.ts';
import { deadline } from '../../../../checkers/traffic/deadline.ts';
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { Control } from '../../../../harness/core/model/target.ts';
import type { Operation } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { powerOnSlowDisk, usual, within } from '../../parts/scenario.ts';
import { backPressure } from '../checkers/back-pressure.ts';

/** Stored, or refused where it cannot be. */
const hasItsOutcome = ({ input, completion }: Operation): boolean =>
  completion.type === (field(input, 'isPoison') === true ? 'fail' : 'ok');

const answered = (options: ServedOptions) => served({ isWell: hasItsOutcome, recoveryMs: 200, ...options });

/** Under a load of several items for each window. */
const together = inCalm(
  'together',
  {},
  {
    anomaly: 'not-batched',
    tolerated: 0.5,
    samples: ({ observations, header }) =>
      observations
        .filter(({ at, metrics }) => at < (header.load?.duration ?? 0) && 'batch_size' in metrics)
        .map(({ at, node, metrics }) => ({
          from: at,
          to: at,
          trouble: metrics.batch_size === 1 ? `${node} sent an item alone` : undefined,
        })),
  },
);

const light = { ...usual, workload: 'items', concurrency: 40, duration: seconds(3), faults: [] };
const noPoison = { poisonShare: 0 };

export const controls: readonly Control[] = [
  {
    name: 'by-time',
    about:
      'a batch that does not fill goes when its first item has waited, and those that cannot be stored are told so',
    scenario: {
      ...light,
      settings: { batchMs: 60, batchItems: 100, storeMs: 1 },
      workloadOptions: { poisonShare: 0.3 },
      checkers: [crashes(), answered({ medianMs: 100 }), together],
    },
  },
  {
    name: 'by-size',
    about: 'a full batch goes at once',
    scenario: {
      ...light,
      settings: { batchMs: 1000, batchItems: 3, bufferItems: 50 },
      checkers: [crashes(), answered({ medianMs: 200 }), backlog({ batch_size: 3 })],
    },
  },
  {
    name: 'sent-again',
    about: 'messages are lost and doubled, and every item is stored all the same',
    scenario: {
      ...light,
      settings: { attemptMs: 60, attempts: 20, storeMs: 0 },
      faults: ['loss', 'duplicate'].map((nemesis) => ({
        nemesis,
        options: { target: 'all', share: 0.2 },
        first: within(100, 200),
        lasts: seconds(3),
      })),
      checkers: [crashes(), answered({ despite: ['loss', 'duplicate'] })],
    },
  },
  {
    name: 'sent-before-the-sync',
    about: 'a batch comes again while its first copy waits for the disk, and the power fails',
    scenario: {
      ...light,
      rate: 40,
      settings: { attemptMs: 60, attempts: 20, storeMs: 0 },
      faults: [
        ...powerOnSlowDisk(300, 'store'),
        // A process that takes over finds what the one before had not synced.
        { nemesis: 'kill', options: { role: 'store' }, first: within(900, 1800), lasts: within(20, 40) },
      ],
      checkers: [crashes()],
    },
  },
  {
    name: 'store-hangs',
    about:
      'the store answers nobody: a few items wait until their attempts are used up, and the others are turned away',
    scenario: {
      ...light,
      settings: { bufferItems: 5, attempts: 1, attemptMs: 400 },
      workloadOptions: noPoison,
      faults: [
        {
          nemesis: 'dependency',
          options: { role: 'store', latencyMs: 1500 },
          first: within(600, 800),
          lasts: within(300, 400),
        },
      ],
      checkers: [
        crashes(),
        onlyAsPlanned(backPressure(5)),
        onlyAsPlanned(unlessTooBusy(deadline({ withinMs: 815 }), 100)),
      ],
    },
  },
];
