/** `consensus/log-compaction`: logs that are never compacted, and incomplete snapshots. */

import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultPlan } from '#harness/core/model/target';
import { defineFlaw, definePattern } from '#targets/catalogue/define';
import { cards } from '#workloads/contracts/consensus/cards';
import { often } from '../../parts/scenario.ts';
import { moreSnapshots } from './claims.ts';
import { logGrowth } from './log-growth.ts';
import { retryControls } from './retries.ts';
import { common, commonInDocker, dockerTimeouts, lost, within } from './scenario.ts';
import { diskUsage, gapAfterSnapshot, membershipReverted, sessionTables } from './signals.ts';
import { changingMembersControl } from './step-by-step.ts';

/** Members fall behind the compacted log while the membership changes. */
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
 * Two nodes join a single-node cluster. The original node is isolated, the others continue without it, and all are
 * restarted. If the original node reverts to the initial membership, it forms a majority on its own.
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
  ...cards.logCompaction,
  resolution: moreSnapshots,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'sessions-forgotten',
      about: 'snapshots omit the session table, so a retried write is applied twice',
      switches: { sessionsInSnapshot: false },
      expect: ['duplicated-write', ...lost],
      // The leader receives nothing: its entries reach the followers, but its clients get no reply and retry late.
      // Before they do, all nodes restart from a snapshot that includes the first attempt.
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
        // The old leader may leave only one entry behind, and a snapshot must include it.
        settings: { ...dockerTimeouts, snapshotThreshold: 1, retryPauseMs: 4000, operationTimeoutMs: 15_000 },
        faults: [
          {
            nemesis: 'depose-and-restart',
            // The new leader must commit the old entries and take a snapshot first, also on a busy host.
            options: { dwellMs: 700 },
            first: within(1200, 1300),
            lasts: within(7500, 7500),
          },
        ],
      },
      signal: sessionTables,
    }),
    defineFlaw({
      name: 'never-compacts',
      about: 'no snapshots are taken, so the log grows without bound',
      switches: { compaction: false },
      expect: ['unbounded-log'],
      scenario: {
        ...common,
        checkers: [...common.checkers, onlyAsPlanned(logGrowth())],
        workload: 'append',
        // With one client and a snapshot after every entry, a compacted log is always nearly empty.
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
        // On real disks, snapshots take longer and more entries arrive meanwhile.
        concurrency: common.concurrency,
        rate: 80,
        duration: seconds(6),
        settings: { ...dockerTimeouts, snapshotThreshold: 25 },
      },
      signal: diskUsage,
    }),
    defineFlaw({
      name: 'cut-before-snapshot',
      about: 'the log is compacted before the snapshot is written, so a crash in between loses both',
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
        // Snapshots run back to back, and the cluster has time to recover between kills.
        settings: { ...dockerTimeouts, snapshotThreshold: 2, snapshotTrailing: 0 },
        faults: [
          // Each disk has a different delay, so that a kill catches the nodes at different steps.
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
      about: 'snapshots omit the membership, so restarted nodes revert to the initial membership',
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
        settings: { ...dockerTimeouts, members: 1, snapshotThreshold: 5, snapshotTrailing: 0 },
        faults: [grownAndRestarted(5000)],
      },
      signal: membershipReverted,
    }),
  ],
  controls: [
    {
      name: 'falls-behind',
      about: 'members fall behind the compacted log, join and leave, and receive delayed or duplicate messages',
      scenario: {
        ...common,
        workload: 'register',
        duration: seconds(4),
        settings: { members: 4, snapshotThreshold: 5, snapshotTrailing: 1 },
        faults: [fallsBehind],
      },
      inDocker: {
        ...commonInDocker,
        duration: seconds(8),
        settings: { ...dockerTimeouts, snapshotThreshold: 10, snapshotTrailing: 1 },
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
    ...retryControls,
  ],
});
