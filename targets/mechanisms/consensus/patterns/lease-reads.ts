/** Ways in which a leader that reads under a lease reads for longer than it leads: flaws of `consensus/split-brain`. */
import { crashes } from '../../../../checkers/availability/crashes.ts';
import { invariants } from '../../../../checkers/coordination/invariants.ts';
import { defineFlaw, milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import type { Control, FaultPlan } from '../../../../harness/core/model/target.ts';
import { often } from '../../parts/scenario.ts';
import { common, commonInDocker, slowTimes, within } from './scenario.ts';
import { leasedAfterAll } from './signals.ts';

/** The leader is cut off, and a moment later all clocks are set back. */
const clocksSetBack = (from: number, after: number): FaultPlan => ({
  at: within(from, from + 500),
  of: {
    parallel: [
      { nemesis: 'partition', options: { shape: 'isolate-primary' }, lasts: within(2500, 3000) },
      {
        nemesis: 'clock',
        options: { target: 'all', direction: 'backwards' },
        first: milliseconds(after),
        lasts: within(2400, 2800),
      },
    ],
  },
});

/** The leader hands over, and from then on hears nobody: not even that another leads. */
const handsOverDeaf: FaultPlan = {
  every: within(1200, 1400),
  of: {
    parallel: [
      { nemesis: 'operator', options: { target: 'primary', command: { handOver: true } }, lasts: within(500, 600) },
      {
        nemesis: 'partition',
        options: { shape: 'one-way', of: 'primary', direction: 'deaf' },
        lasts: within(700, 800),
      },
    ],
  },
};

/**
 * The same where a cut takes longer than an election: the word to the successor is still on a slow link when the cut begins. No client
 * writes meanwhile, so that the successor has the whole log.
 */
const handsOverSlowly: FaultPlan = {
  every: within(2300, 2400),
  of: {
    parallel: [
      { nemesis: 'lull', lasts: milliseconds(900) },
      {
        nemesis: 'slow',
        options: { target: 'primary', meanMs: 400, jitterMs: 0 },
        first: milliseconds(150),
        lasts: milliseconds(1600),
      },
      {
        nemesis: 'operator',
        options: { target: 'primary', command: { handOver: true } },
        first: milliseconds(450),
        lasts: milliseconds(500),
      },
      {
        nemesis: 'partition',
        options: { shape: 'one-way', of: 'primary', direction: 'deaf' },
        first: milliseconds(500),
        lasts: milliseconds(1250),
      },
    ],
  },
};

const onRegisters = { ...common, workload: 'register', workloadOptions: { keys: 1 }, rate: 90 } as const;
const expected = ['nonlinearizable', 'stale-read'] as const;

export const leaseFlaws = [
  defineFlaw({
    name: 'lease-by-wall-clock',
    about: 'the leader’s lease runs by the wall clock: when that is set back, it reads on although another leads',
    switches: { monotonicLease: false },
    expect: expected,
    scenario: {
      ...onRegisters,
      duration: seconds(5),
      // It is the lease alone that keeps the old leader from answering, and so it may believe that it leads for as long as it likes.
      checkers: [crashes(), invariants()],
      settings: { leaseReads: true, checkQuorum: false },
      faults: [clocksSetBack(1000, 50)],
    },
    inDocker: {
      ...commonInDocker,
      rate: 80,
      duration: seconds(9),
      // The first leader is there after three seconds.
      settings: { leaseReads: true, checkQuorum: false, heartbeatMs: 100, electionTimeoutMs: 1500 },
      faults: [clocksSetBack(4500, 100)],
    },
    signal: leasedAfterAll,
  }),
  defineFlaw({
    name: 'lease-after-transfer',
    about: 'a leader that has handed over reads on under its lease, although the others have voted for another already',
    switches: { leaseEndsWithTransfer: false },
    expect: expected,
    scenario: {
      ...onRegisters,
      duration: seconds(7),
      settings: { leaseReads: true, electionTimeoutMs: 600 },
      faults: [handsOverDeaf],
    },
    inDocker: {
      ...commonInDocker,
      rate: 80,
      duration: seconds(12),
      settings: { leaseReads: true, heartbeatMs: 100, electionTimeoutMs: 1500 },
      faults: [{ at: seconds(3), of: handsOverSlowly }],
    },
    signal: leasedAfterAll,
  }),
] as const;

/** What a lease relies on: that nobody votes who has heard the leader, that clocks go on while a node stands still, and that it ends. */
const endsReigns: FaultPlan = {
  keep: 0.6,
  swarm: [
    handsOverDeaf,
    often('operator', { target: 'primary', command: { handOver: true } }, within(100, 300)),
    often('partition', { shape: 'isolate-primary' }, within(400, 1200)),
    often('isolate-and-restart', { downMs: 20 }, within(600, 1200)),
    often('pause', { target: 'primary' }, within(300, 900)),
    often('slow', { meanMs: 80, jitterMs: 80, target: 'all' }, within(300, 1200)),
    often('clock', { target: 'all' }, within(300, 900)),
  ],
};

export const leaseControl: Control = {
  name: 'under-a-lease',
  about:
    'reads under a lease, while leaders hand over, are cut off, stand still and are voted out by nodes that have just started',
  scenario: {
    ...onRegisters,
    duration: seconds(7),
    settings: { leaseReads: true, checkQuorum: false },
    checkers: [crashes(), invariants()],
    faults: [endsReigns],
  },
  inDocker: {
    ...commonInDocker,
    duration: seconds(12),
    settings: { leaseReads: true, ...slowTimes },
    faults: [
      {
        every: [seconds(2), seconds(3)],
        of: {
          mix: [
            [
              1,
              {
                nemesis: 'operator',
                options: { target: 'primary', command: { handOver: true } },
                lasts: within(300, 500),
              },
            ],
            [1, { nemesis: 'partition', options: { shape: 'isolate-primary' }, lasts: within(1200, 1500) }],
            [1, { nemesis: 'pause', options: { target: 'primary' }, lasts: within(900, 1300) }],
          ],
        },
      },
    ],
  },
};
