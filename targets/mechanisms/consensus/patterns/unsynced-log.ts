import { seconds } from '#harness/core/model/define';
import type { FaultPlan } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { often } from '../../parts/scenario.ts';
import { common, commonInDocker, dockerTimeouts, lost, within } from './scenario.ts';
import { leaderLacksCommitted } from './signals.ts';
import { restartsControl } from './step-by-step.ts';

/** Faults that target a replica's durable state, alone or in combination. */
const crashesDuringWrites: FaultPlan = {
  keep: 0.6,
  swarm: [
    often('crash-loop', { during: 'takeover', everyMs: 300 }, within(600, 1500)),
    often('crash-loop', { everyMs: 100 }, within(300, 1200)),
    often('disk-error', { target: 'minority', share: 0.3 }, within(200, 600)),
    often('power', { target: 'majority' }, within(20, 300)),
    often('partition', { shape: 'random' }, within(200, 900)),
    often('slow', { meanMs: 40, target: 'all' }, within(300, 900)),
    often('lull', {}, within(200, 700)),
  ],
};

export const unsyncedLogPattern = definePattern({
  ...cards.unsyncedLog,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'unsynced-ack',
      about: 'entries are acknowledged when they are written, before they are synced',
      switches: { syncBeforeAck: false },
      expect: lost,
      scenario: {
        ...common,
        workload: 'append',
        duration: seconds(5),
        faults: [{ nemesis: 'power', options: { target: 'all' }, first: within(2000, 2500), lasts: within(300, 400) }],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(6),
        settings: dockerTimeouts,
        faults: [{ nemesis: 'power', options: { target: 'all' }, first: within(2500, 2800), lasts: within(300, 400) }],
      },
      signal: leaderLacksCommitted,
    }),
  ],
  controls: [
    {
      name: 'dies-while-writing',
      about: 'nodes crash while writing votes, entries and snapshots, and restart within milliseconds',
      scenario: {
        ...common,
        workload: 'append',
        duration: seconds(4),
        faults: [crashesDuringWrites],
        varied: {
          settings: {
            sessionLimit: [4096, 12],
            snapshotThreshold: [200, 5],
            snapshotTrailing: [20, 0],
            maxBatch: [64, 2],
          },
          concurrency: [common.concurrency, 25],
        },
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(12),
        settings: dockerTimeouts,
        varied: {},
        faults: [
          {
            every: [seconds(2), seconds(3)],
            of: {
              mix: [
                [1, { nemesis: 'power', options: { target: 'minority' }, lasts: within(200, 900) }],
                [1, { nemesis: 'torn-write', lasts: within(200, 900) }],
                [1, { nemesis: 'disk-error', lasts: within(500, 900) }],
              ],
            },
          },
        ],
      },
    },
    restartsControl,
  ],
});
