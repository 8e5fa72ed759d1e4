/** `consensus/log-compaction`: logs that are never cut, and snapshots that lack something. */
import { onlyAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import type { FaultPlan } from '../../../../harness/core/model/target.ts';
import { often } from '../../parts/scenario.ts';
import { moreSnapshots } from './document.ts';
import { logGrowth } from './log-growth.ts';
import { common, commonInDocker, lost, recoveryTimes, slowTimes, within } from './scenario.ts';
import { diskUsage, gapAfterSnapshot, membersWentBack, sessionTables } from './signals.ts';
import { changingMembersControl } from './step-by-step.ts';

/** Members miss more than the log still holds, and come and go meanwhile. */
const fallsBehind: FaultPlan = {
  keep: 0.7,
  swarm: [
    often('partition', { shape: 'isolate-random' }, within(400, 1100)),
    often('kill', { target: 'random' }, within(300, 900)),
    often('membership', {}, within(500, 1500)),
    often('duplicate', { target: 'all', share: 0.3 }, within(400, 1200)),
    often('reorder', { target: 'all', byMs: 80 }, within(400, 1200)),
    often('disk-slow', {}, within(300, 900)),
  ],
};

/**
 * Two nodes join the one with which the cluster began. Then that one is cut off, the others go on without it, and everybody is
 * restarted: if it takes itself for the whole cluster again, it is a majority.
 */
const grownAndRestarted = (cutFor: number): FaultPlan => ({
  parallel: [
    { nemesis: 'membership', options: { move: 'join' }, first: within(500, 600), lasts: seconds(60) },
    { nemesis: 'membership', options: { move: 'join' }, first: within(900, 1000), lasts: seconds(60) },
    {
      at: within(1800, 1900),
      of: {
        parallel: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-primary' },
            lasts: within(cutFor, cutFor + 100),
          },
          {
            nemesis: 'kill',
            options: { target: 'all' },
            first: within(cutFor / 2, cutFor / 2 + 100),
            lasts: within(100, 150),
          },
        ],
      },
    },
  ],
});

export const logCompactionPattern = definePattern({
  id: 'consensus/log-compaction',
  title: 'Log Compaction Issues',
  card: {
    section: 'M5: Consensus (P5), Common Failure Patterns, 3',
    symptoms: 'Disk space growth, memory pressure',
    causes: 'Failed snapshots, high write rate',
    detection: 'Monitor disk usage, snapshot frequency',
    resolution: 'Reduce snapshot threshold; Increase snapshot frequency; Monitor and alert on disk usage',
    ...recoveryTimes,
  },
  resolution: moreSnapshots,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'sessions-forgotten',
      about: 'the session table is left out of the snapshot: a write that was sent twice is performed twice',
      switches: { sessionsInSnapshot: false },
      expect: ['duplicated-write', ...lost],
      // A leader that hears nobody: its entries reach all others, its clients get no answer and send them again, late.
      // Before they do, everybody is restarted from a snapshot that was taken behind the first copy.
      scenario: {
        ...common,
        concurrency: 20,
        workload: 'append',
        duration: milliseconds(3300),
        settings: { snapshotThreshold: 3, retryPauseMs: 600, operationTimeoutMs: 3000 },
        faults: [
          {
            nemesis: 'depose-and-restart',
            first: within(1000, 1100),
            lasts: within(2200, 2200),
          },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(9),
        settings: { ...slowTimes, snapshotThreshold: 10, retryPauseMs: 3000, operationTimeoutMs: 12_000 },
        faults: [{ nemesis: 'depose-and-restart', first: within(1200, 1300), lasts: within(7500, 7500) }],
      },
      signal: sessionTables,
    }),
    defineFlaw({
      name: 'never-compacts',
      about: 'no snapshots: the log grows as long as anybody writes',
      switches: { compaction: false },
      expect: ['unbounded-log'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(logGrowth())],
        workload: 'append',
        // One client and a snapshot behind each entry: a log that is cut holds next to nothing at any moment.
        concurrency: 1,
        rate: 10,
        duration: seconds(3),
        settings: { snapshotThreshold: 1, snapshotTrailing: 0 },
        faults: [
          { nemesis: 'kill', options: { target: 'random' }, first: within(1500, 2000), lasts: within(300, 500) },
        ],
      },
      inDocker: {
        ...commonInDocker,
        // On real disks a snapshot takes its time, and more comes meanwhile.
        concurrency: common.concurrency,
        rate: 80,
        duration: seconds(6),
        settings: { ...slowTimes, snapshotThreshold: 25 },
      },
      signal: diskUsage,
    }),
    defineFlaw({
      name: 'cut-before-snapshot',
      about: 'the log is cut first, and the snapshot that covers it is written then: a crash in between leaves neither',
      switches: { snapshotBeforeCut: false },
      expect: ['node-crashed', ...lost],
      scenario: {
        ...common,
        workload: 'append',
        duration: seconds(4),
        settings: { snapshotThreshold: 5, snapshotTrailing: 0 },
        faults: [
          { nemesis: 'disk-slow', options: { target: 'all', byMs: 30 }, lasts: seconds(60) },
          {
            nemesis: 'kill',
            options: { target: 'all' },
            first: within(900, 1000),
            lasts: within(50, 100),
            gap: within(700, 800),
          },
        ],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(14),
        // One snapshot follows the other, and the cluster has time to come back between the kills.
        settings: { ...slowTimes, snapshotThreshold: 2, snapshotTrailing: 0 },
        faults: [
          // Each at its own pace, so that a kill finds them at different steps.
          ...[1, 2, 3, 4, 5].map((node) => ({
            nemesis: 'disk-slow',
            options: { target: `n${node}`, byMs: 20 + 11 * node },
            lasts: seconds(60),
          })),
          { nemesis: 'kill', options: { target: 'all' }, first: seconds(4), lasts: within(50, 100), gap: seconds(6) },
        ],
      },
      signal: gapAfterSnapshot,
    }),
    defineFlaw({
      name: 'members-forgotten',
      about:
        'who belongs to the cluster is left out of the snapshot: restarted nodes take those for it with whom it began',
      switches: { membersInSnapshot: false },
      expect: [...lost, 'leader-completeness', 'state-machine-safety', 'election-safety'],
      scenario: {
        ...common,
        workload: 'append',
        duration: seconds(7),
        settings: { members: 1, snapshotThreshold: 5, snapshotTrailing: 0 },
        faults: [grownAndRestarted(2400)],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(10),
        settings: { ...slowTimes, members: 1, snapshotThreshold: 5, snapshotTrailing: 0 },
        faults: [grownAndRestarted(5000)],
      },
      signal: membersWentBack,
    }),
  ],
  controls: [
    {
      name: 'falls-behind',
      about: 'members that miss more than the log still holds, that come and go, and hear some things late or twice',
      scenario: {
        ...common,
        workload: 'register',
        duration: seconds(6),
        settings: { members: 4, snapshotThreshold: 5, snapshotTrailing: 1 },
        faults: [fallsBehind],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(8),
        settings: { ...slowTimes, snapshotThreshold: 10, snapshotTrailing: 1 },
        faults: [
          {
            nemesis: 'partition',
            options: { shape: 'isolate-random' },
            first: within(1000, 1500),
            lasts: within(2000, 2500),
            gap: within(700, 900),
          },
        ],
      },
    },
    changingMembersControl,
  ],
});
