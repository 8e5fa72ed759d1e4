/** The durable log as a target, and its patterns: records that are lost or altered, that are there twice, or that go unread. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { Claim, FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import { kafkaClient } from '../../programs/kafka-client.ts';
import { textKey } from '../../programs/keys.ts';
import { often, powerOnSlowDisk, usual, within } from '../parts/scenario.ts';
import { commits } from './checkers/commits.ts';
import { idempotentProducer } from './client.ts';
import { logNode, reference } from './log.ts';

/** From the log with which the load has ended. */
const configurableRetention: Claim = {
  id: 'log/retention-configurable',
  quote: 'Configurable retention',
  measure({ fixed }) {
    const metrics = fixed?.observations.at(-1)?.metrics;
    const [kept, written] = [metrics?.log_records, metrics?.log_appends_total];
    if (kept === undefined || written === undefined) return undefined;
    return {
      measured: `of ${written} messages the newest ${kept} are kept, where 40 are asked for`,
      holds: kept >= 40,
    };
  },
};

const isServing = served({ medianMs: 20, recoveryMs: 400 });

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'kafka',
  faults,
  checkers: [crashes(), commits, isServing],
});
/** The only copy is damaged, which a log on one node has to bear. */
const bitFlip = often('bit-flip', { unbounded: 'yes', bits: 3 });

/** The end of a log that was on the disk is gone. */
const cutShort = often('cut-short', { unbounded: 'yes', bytes: 200 });

/** Damage may take the last commits with it. */
const damagedBy = (fault: FaultRule): Scenario => ({ ...scenario(fault), checkers: [crashes(), isServing] });

const corruption = definePattern({
  id: 'log/corruption',
  title: 'Log Corruption',
  card: {
    section: 'M3: Durable Log (P3), Specification',
    symptoms: 'Failure Mode: Log corruption',
    prevention: 'Requires: SequentialWrite, OffsetManagement',
    resolution: 'Recovery: Replay from checkpoint',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'ack-before-sync',
      about: 'a record is acknowledged when it is written, not when it is synced',
      switches: { syncBeforeAck: false },
      expect: ['lost-write', 'inconsistent-offsets'],
      scenario: scenario(often('power'), often('torn-write')),
    }),
    defineFlaw({
      name: 'no-checksum',
      about: 'a record is served as it is read, whatever its checksum says',
      switches: { checksum: false },
      expect: ['phantom-read', 'inconsistent-offsets'],
      scenario: damagedBy(bitFlip),
    }),
    defineFlaw({
      name: 'gives-up-the-rest',
      about: 'recovery gives up everything behind the first bad record',
      switches: { readBehindDamage: false },
      expect: ['lost-write'],
      scenario: damagedBy(bitFlip),
    }),
    defineFlaw({
      name: 'gives-offsets-again',
      about: 'after a restart the next record takes the offset behind the last one that can be read',
      switches: { keepsOffsets: false },
      expect: ['inconsistent-offsets', 'lost-write'],
      // One log of one segment, so that it is the last one whose end is gone.
      scenario: {
        ...damagedBy(cutShort),
        settings: { segmentRecords: 1024 },
        workloadOptions: { keys: 1, writesPerKey: 1000 },
      },
    }),
  ],
});

const specification = 'M3: Durable Log (P3), Specification; the document has no failure pattern of this name';

const duplicates = definePattern({
  id: 'log/duplicates',
  title: 'Messages that are there twice',
  card: {
    section: specification,
    symptoms: 'Provides: Durability, OrderingGuarantee, Replayability',
    prevention: 'Requires: SequentialWrite, OffsetManagement',
    resolution: 'Recovery: Replay from checkpoint',
  },
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'forgets-producers',
      about: 'a message that comes again, as its producer has heard no answer, is added again',
      switches: { knowsProducers: false },
      expect: ['duplicate-write'],
      // Longer than a producer waits before it asks again.
      scenario: scenario(often('pause', {}, within(500, 1000))),
    }),
  ],
  controls: [
    {
      name: 'asks-again',
      about: 'the disk is slower than producers are patient, and the message that comes again is answered',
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
        checkers: [crashes(), commits, served({ despite: ['disk-slow'] })],
      },
    },
    {
      name: 'asks-before-the-sync',
      about: 'a message comes again while its first copy waits for the disk, and the power fails',
      scenario: {
        ...scenario(...powerOnSlowDisk(250)),
        concurrency: 30,
        rate: 40,
        workloadOptions: { keys: 1, writesPerKey: 1000 },
        checkers: [crashes(), commits],
      },
    },
    {
      name: 'dies-while-writing',
      about: 'the log dies between a write and its answer, or its disk is slow or fails, and producers ask again',
      scenario: scenario(
        often('crash-loop', { everyMs: 60 }),
        often('crash-loop', { everyMs: 60, by: 'kill' }),
        often('disk-slow', { byMs: 200 }),
        often('disk-error'),
      ),
    },
  ],
});

/** One log, which grows beyond what is kept of it. */
const short: Scenario = {
  ...scenario(),
  settings: { segmentRecords: 8, retainRecords: 40 },
  // A few were there by then, and nobody had heard of them yet.
  workloadOptions: { keys: 1, writesPerKey: 1000, retains: 30 },
};

const retention = definePattern({
  id: 'log/retention',
  title: 'Messages that go before they were read',
  card: {
    section: specification,
    symptoms: 'Durability: Configurable retention',
    prevention: 'Requires: SequentialWrite, OffsetManagement',
    resolution: 'Recovery: Replay from checkpoint',
  },
  claims: [configurableRetention],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'silent-expiry',
      about: 'a consumer whose next message is no longer kept goes on at the first that is, and does not hear of it',
      switches: { saysExpired: false },
      expect: ['poll-skip', 'lost-write'],
      scenario: { ...short, checkers: [...short.checkers, backlog({ log_records: 56, log_files: 12 })] },
    }),
  ],
  controls: [
    {
      name: 'keeps-what-it-should',
      about: 'old segments go while the power fails, and what was to be kept is there',
      scenario: { ...short, faults: [often('power'), often('torn-write')] },
    },
    {
      name: 'remembers-producers',
      about: 'the log dies again and again and keeps next to nothing, so a message comes again whose segment has gone',
      scenario: {
        ...scenario({
          nemesis: 'crash-loop',
          options: { everyMs: 30, downMs: 30, by: 'kill' },
          first: within(300, 400),
          lasts: within(2000, 2500),
        }),
        concurrency: 20,
        rate: 300,
        duration: seconds(3),
        settings: { segmentRecords: 2, retainRecords: 2 },
        workloadOptions: { keys: 1, writesPerKey: 1000, retains: 1 },
        checkers: [crashes()],
      },
    },
  ],
});

export const log = defineTarget({
  name: 'log',
  kind: 'mechanism',
  label: 'P3',
  worlds: ['sim', 'docker'],
  roles: () => ({ n1: 'log' }),
  defaultNodes: 1,
  reference,
  node: logNode,
  clients: { kafka: idempotentProducer(kafkaClient, textKey) },
  patterns: [corruption, duplicates, retention],
});
