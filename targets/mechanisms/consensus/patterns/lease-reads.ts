/** Flaws of `consensus/split-brain` in which a leader keeps serving lease reads after it has been replaced. */
import { crashes } from '#checkers/availability/crashes';
import { invariants } from '#checkers/coordination/invariants';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Control, FaultPlan } from '#harness/core/model/target';
import { defineFlaw } from '#targets/catalogue/define';
import { often } from '../../parts/scenario.ts';
import { common, commonInDocker, dockerTimeouts, within } from './scenario.ts';
import { staleLease } from './signals.ts';

/** Isolates the leader, then sets all clocks back. */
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

/** The leader transfers leadership and then receives nothing, so it never learns of its successor. */
const transferThenDropInbound: FaultPlan = {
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
 * The same for containers, where a partition takes longer to inject than an election: a slow link keeps the take-over
 * message in flight until the partition starts. Clients pause meanwhile, so that the successor has the whole log.
 */
const transferOverSlowLink: FaultPlan = {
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
    about: 'the lease uses the wall clock, so a deposed leader keeps serving reads after the clock is set back',
    switches: { monotonicLease: false },
    expect: expected,
    scenario: {
      ...onRegisters,
      duration: seconds(5),
      // Only the lease stops the old leader from serving reads here, so it may consider itself leader indefinitely.
      checkers: [crashes(), invariants()],
      settings: { leaseReads: true, checkQuorum: false },
      faults: [clocksSetBack(1000, 50)],
    },
    inDocker: {
      ...commonInDocker,
      rate: 80,
      duration: seconds(9),
      // The first election takes up to three seconds.
      settings: { leaseReads: true, checkQuorum: false, heartbeatMs: 100, electionTimeoutMs: 1500 },
      faults: [clocksSetBack(4500, 100)],
    },
    signal: staleLease,
  }),
  defineFlaw({
    name: 'lease-after-transfer',
    about: 'a leader keeps serving lease reads after a transfer, although its successor has already been elected',
    switches: { leaseEndsWithTransfer: false },
    expect: expected,
    scenario: {
      ...onRegisters,
      duration: seconds(5),
      settings: { leaseReads: true, electionTimeoutMs: 600 },
      faults: [transferThenDropInbound],
    },
    inDocker: {
      ...commonInDocker,
      rate: 80,
      duration: seconds(12),
      settings: { leaseReads: true, heartbeatMs: 100, electionTimeoutMs: 1500 },
      faults: [{ at: seconds(3), of: transferOverSlowLink }],
    },
    signal: staleLease,
  }),
] as const;

/** Tests what a lease relies on: followers refuse to vote, clocks advance during a pause, and the lease expires. */
const leaderChanges: FaultPlan = {
  keep: 0.6,
  swarm: [
    transferThenDropInbound,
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
  about: 'lease reads while leaders transfer leadership, are isolated or paused, or are replaced by restarted nodes',
  scenario: {
    ...onRegisters,
    duration: seconds(3),
    settings: { leaseReads: true, checkQuorum: false },
    checkers: [crashes(), invariants()],
    faults: [leaderChanges],
  },
  inDocker: {
    ...commonInDocker,
    duration: seconds(12),
    settings: { leaseReads: true, ...dockerTimeouts },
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
