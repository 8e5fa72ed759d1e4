/** The `log` target and its failure patterns: records that are lost, corrupted, duplicated or expired unread. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/log/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { kafkaClient } from '../../programs/kafka-client.ts';
import { textKey } from '../../programs/keys.ts';
import { crashLoop, slowDisks } from '../parts/restarts/crash-plans.ts';
import { often, powerOnSlowDisk, usual, within } from '../parts/scenario.ts';
import { commits } from './checkers/commits.ts';
import { syncedWrites } from './checkers/needs.ts';
import { polls } from './checkers/polls.ts';
import { retention } from './checkers/retention.ts';
import { idempotentProducer } from './client.ts';
import { logNode, reference } from './log.ts';

/** Measured on the log at the end of the run. */
const configurableRetention: Claim = {
  id: 'log/retention-configurable',
  quote: 'The log keeps as many messages as configured',
  measure({ fixed }) {
    const metrics = fixed?.observations.at(-1)?.metrics;
    const [kept, written] = [metrics?.log_records, metrics?.log_appends_total];
    if (kept === undefined || written === undefined) return undefined;
    return {
      measured: `the newest ${kept} of ${written} messages are kept (configured: 40)`,
      holds: kept >= 40,
    };
  },
};

const availability = served({ medianMs: 20, recoveryMs: 400 });

/** These hold under any load and any fault. */
const guarantees = [crashes(), polls, commits, syncedWrites, retention];

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'kafka',
  faults,
  checkers: [...guarantees, availability],
});
/** Corrupts the only copy of the data, which a single-node log must tolerate. */
const bitFlip = often('bit-flip', { unbounded: 'yes', bits: 3 });

/** Truncates a segment that was already durable. */
const cutShort = often('cut-short', { unbounded: 'yes', bytes: 200, file: '-\\d+$' });

const corruption = definePattern({
  ...cards.corruption,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'ack-before-sync',
      about: 'a record is acknowledged before it is synced',
      switches: { syncBeforeAck: false },
      expect: ['lost-write', 'inconsistent-offsets'],
      scenario: scenario(often('power'), often('torn-write')),
    }),
    defineFlaw({
      name: 'no-checksum',
      about: 'a record is served without verifying its checksum',
      switches: { checksum: false },
      expect: ['phantom-read', 'inconsistent-offsets'],
      scenario: scenario(bitFlip),
    }),
    defineFlaw({
      name: 'gives-up-the-rest',
      about: 'recovery discards everything after the first corrupt record',
      switches: { readBehindDamage: false },
      expect: ['lost-write'],
      scenario: scenario(bitFlip),
    }),
    defineFlaw({
      name: 'gives-offsets-again',
      about: 'after a restart, the log continues after the last readable record and so reuses offsets',
      switches: { keepsOffsets: false },
      expect: ['inconsistent-offsets', 'lost-write'],
      // Use one log with one segment, so that the truncation always affects the last segment.
      scenario: {
        ...scenario(cutShort),
        settings: { segmentRecords: 1024 },
        workloadOptions: { keys: 1, writesPerKey: 1000 },
      },
    }),
  ],
});

const duplicates = definePattern({
  ...cards.duplicates,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'forgets-producers',
      about: 'a message that the producer retries after a timeout is appended again',
      switches: { knowsProducers: false },
      expect: ['duplicate-write'],
      // Pause for longer than the producer's retry timeout.
      scenario: scenario(often('pause', {}, within(500, 1000))),
    }),
  ],
  controls: [
    {
      name: 'asks-again',
      about: "syncs take longer than the producers' timeout, and their retries are acknowledged",
      scenario: {
        ...scenario({
          nemesis: 'disk-slow',
          options: { byMs: 200 },
          first: within(500, 600),
          lasts: within(4500, 4500),
        }),
        concurrency: 30,
        rate: 20,
        workloadOptions: { keys: 1, writesPerKey: 1000 },
        checkers: [...guarantees, served({ despite: ['disk-slow'] })],
      },
    },
    {
      name: 'asks-before-the-sync',
      about: 'a retry arrives while the first copy is being synced, and then the power fails',
      scenario: {
        ...scenario(...powerOnSlowDisk(250)),
        concurrency: 30,
        rate: 40,
        workloadOptions: { keys: 1, writesPerKey: 1000 },
        checkers: guarantees,
      },
    },
    {
      name: 'dies-while-writing',
      about: 'producers retry while the log crashes between a write and its response, or its disk is slow or fails',
      scenario: {
        ...scenario(
          often('crash-loop', { everyMs: 60 }),
          often('crash-loop', { everyMs: 60, by: 'kill' }),
          often('disk-slow', { byMs: 200 }),
          often('disk-error'),
        ),
        settings: { lateCopyShare: 0.3 },
        workloadOptions: { readCommits: true },
      },
    },
  ],
});

/** One log that grows beyond its retention limit. */
const shortRetention: Scenario = {
  ...scenario(),
  settings: { segmentRecords: 8, retainRecords: 40 },
  // Less than `retainRecords`, because a few records may have been appended but not yet acknowledged.
  workloadOptions: { keys: 1, writesPerKey: 1000, retains: 30 },
};

const expiry = definePattern({
  ...cards.retention,
  claims: [configurableRetention],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'silent-expiry',
      about: 'a consumer whose next message has expired silently skips to the oldest retained one',
      switches: { saysExpired: false },
      expect: ['poll-skip', 'lost-write'],
      scenario: {
        ...shortRetention,
        checkers: [...shortRetention.checkers, backlog({ log_records: 56, log_files: 12 })],
      },
    }),
  ],
  controls: [
    {
      name: 'keeps-what-it-should',
      about: 'old segments are removed during power failures, and the retained records survive',
      scenario: { ...shortRetention, faults: [often('power'), often('torn-write')] },
    },
    {
      name: 'remembers-producers',
      about:
        'the log crashes repeatedly with minimal retention, so retries arrive for messages whose segments have been removed',
      scenario: {
        ...scenario({
          nemesis: 'crash-loop',
          options: { everyMs: 30, downMs: 30, by: 'kill' },
          first: within(300, 400),
          lasts: within(1200, 1500),
        }),
        concurrency: 20,
        rate: 300,
        duration: seconds(2),
        settings: { segmentRecords: 2, retainRecords: 2, lateCopyShare: 0.5 },
        workloadOptions: { keys: 1, writesPerKey: 1000, retains: 1 },
        checkers: guarantees,
      },
      inDocker: { duration: seconds(5), faults: [often('kill')] },
    },
    {
      name: 'small-segments',
      about: 'bursts of sends to three logs arrive while segments expire and the log crashes on a slow, failing disk',
      scenario: {
        ...scenario(
          {
            nemesis: 'lull',
            options: { burst: 12 },
            first: within(50, 100),
            lasts: within(5, 10),
            gap: within(60, 120),
          },
          slowDisks(8),
          { nemesis: 'disk-error', first: within(300, 500), lasts: within(5, 10), gap: within(200, 400) },
          crashLoop(150),
          crashLoop(150, { file: 'producers' }),
        ),
        concurrency: 12,
        rate: 150,
        duration: seconds(2),
        settings: { segmentRecords: 3, retainRecords: 4, pollRecords: 9, lateCopyShare: 0.8 },
        workloadOptions: { keys: 3, writesPerKey: 1000, retains: 1 },
        checkers: guarantees,
      },
    },
  ],
});

export const log = defineTarget({
  name: 'log',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P3',
  worlds: ['sim', 'docker'],
  roles: () => ({ n1: 'log' }),
  defaultNodes: 1,
  reference,
  node: logNode,
  clients: { kafka: idempotentProducer(kafkaClient, textKey) },
  patterns: [corruption, duplicates, expiry],
});
