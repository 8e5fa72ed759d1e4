/**
 * The `kafka` target: three brokers from Maven Central. Its flaws are the topic, producer and consumer options that
 * weaken durability and delivery guarantees.
 */

import { availability } from '#checkers/availability/availability';
import { seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import type { JsonObject, VariantSettings } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { allOfRole, clockJumps, faultsInTurn } from '../parts/scenarios.ts';
import { appendClient, logClient, publishClient } from './client.ts';
import { leads, system } from './cluster.ts';
import { configuration } from './configuration/index.ts';

const appendOptions = { readShare: 0.02, operationsPerKey: 1000, linearizable: false };

const appends = (duration: number, faults: Scenario['faults'], settings: VariantSettings = {}): Scenario => ({
  workload: 'append',
  workloadOptions: appendOptions,
  concurrency: 9,
  rate: 50,
  duration: seconds(duration),
  settle: seconds(5),
  observeEvery: seconds(1),
  faults,
  checkers: [availability()],
  // Kafka's default: durability comes from replication, not from fsync.
  settings: { flushes: false, ...settings },
});

const between = (from: number, until: number, nemesis: string, options: JsonObject): FaultRule => ({
  nemesis,
  options: { ...options, patienceMs: 5000 },
  first: seconds(from),
  lasts: seconds(until - from),
});

const leader = { target: 'primary' };
const isolateLeader = { shape: 'isolate-primary' };
const cutOff = appends(15, [between(3, 14, 'partition', isolateLeader)]);

const lostAtFailover = definePattern({
  id: 'kafka/lost-at-failover',
  title: 'Records acknowledged by the leader alone are lost at failover',
  card: {
    section: 'Kafka: Producer Configs, `acks`',
    symptoms: "Records that the producer considered sent are missing after a partition's leader changes.",
    causes:
      'With `acks=1` or `acks=0`, the producer does not wait for followers. The old leader truncates the unreplicated records when it rejoins as a follower.',
    detection:
      "Audit the producers' `acks` setting, and look for log truncation on the old leader after a leader change.",
    prevention: 'Use `acks=all` with three replicas and `min.insync.replicas=2`.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'cut-off',
      about: 'producers use `acks=1`, and an isolated leader keeps accepting their records',
      switches: { acks: '1' },
      expect: ['lost-write'],
      scenario: cutOff,
    }),
    defineFlaw({
      name: 'unacknowledged',
      about: 'producers use `acks=0`, and the leader is isolated',
      switches: { acks: '0' },
      expect: ['lost-write'],
      scenario: cutOff,
    }),
    defineFlaw({
      name: 'killed',
      about: 'producers use `acks=1`, and the leader is killed while its followers lag',
      switches: { acks: '1' },
      expect: ['lost-write'],
      scenario: appends(11, [between(3, 7, 'partition', isolateLeader), between(4.8, 10, 'kill', leader)]),
    }),
  ],
});

/** Uses two replicas, so that the controllers keep a majority while the only follower is paused. */
const lastInSyncKilled = (settings: VariantSettings): Scenario =>
  appends(24, [between(3, 15, 'pause', { target: 'n2' }), between(13, 23, 'kill', { target: 'n1' })], {
    replicas: 2,
    ...settings,
  });

const uncleanElection = definePattern({
  id: 'kafka/unclean-election',
  title: 'An out-of-sync replica becomes the leader',
  card: {
    section: 'Kafka: Topic Configs, `unclean.leader.election.enable`',
    symptoms: 'Records that were acknowledged with `acks=all` are missing after a broker fails.',
    causes:
      '`acks=all` waits only for the in-sync replicas, which can shrink to the leader alone. If it then dies, an unclean election promotes a replica that lacks the records.',
    detection: 'Alert when a partition has only one in-sync replica, and on any unclean leader election.',
    prevention:
      'Keep `unclean.leader.election.enable=false`, and set `min.insync.replicas=2` so that a lone leader rejects writes.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'allowed',
      about:
        'any replica can be elected, and the leader is killed while it is the only in-sync replica (`min.insync.replicas=1`)',
      switches: { uncleanElections: true },
      expect: ['lost-write'],
      scenario: lastInSyncKilled({ minInSync: 1 }),
    }),
  ],
  controls: [
    {
      name: 'two-in-sync',
      about:
        'any replica can be elected, but a leader without in-sync followers rejects writes (`min.insync.replicas=2`)',
      // Every write after the first fault is expected to be rejected.
      scenario: { ...lastInSyncKilled({ uncleanElections: true }), leastSuccess: 0.01 },
    },
  ],
});

const duplicates = definePattern({
  id: 'kafka/duplicates',
  title: 'A retried record is appended twice',
  card: {
    section: 'Kafka: Producer Configs, `enable.idempotence`',
    symptoms: 'Consumers receive the same record several times, at different offsets.',
    causes:
      'An acknowledgement is late, so the producer retries a record that the leader has already appended. Without idempotence, the broker cannot recognize the retry.',
    detection: 'Look for repeated record IDs, and correlate them with producer retries and request timeouts.',
    prevention: 'Set `enable.idempotence=true` on the producer.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'no-idempotence',
      about: 'producers retry without sequence numbers while a paused follower delays acknowledgements',
      switches: { idempotence: false },
      expect: ['duplicated-write'],
      scenario: appends(
        13,
        [2, 6, 10].map((from) => between(from, from + 2.5, 'pause', { spare: 'primary' })),
        { retries: 12 },
      ),
    }),
  ],
});

const outage = (nemesis: string, target: string, settings?: VariantSettings): Scenario =>
  appends(6, [between(4, 5, nemesis, { target })], settings);

const powerFailure = definePattern({
  id: 'kafka/power-failure',
  title: 'Records acknowledged by all replicas are lost in a power failure',
  card: {
    section: 'Kafka: Topic Configs, `flush.messages`',
    symptoms: 'Records that were acknowledged with `acks=all` are missing after all brokers lose power at once.',
    causes:
      'By default, Kafka relies on replication and leaves syncing to the operating system. The newest records can be in the page cache of every replica.',
    detection:
      "After the outage, compare each partition's end offset with the highest offset that producers saw acknowledged.",
    prevention:
      'Place replicas where they do not lose power together, or set `flush.messages=1` and accept slower writes.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'no-flush',
      about: 'logs are not synced before a record is acknowledged (the default)',
      switches: { flushes: false },
      expect: ['lost-write'],
      scenario: outage('power', 'all', { flushes: true }),
    }),
  ],
  controls: [
    { name: 'all-killed', about: 'logs are not synced, and all brokers are killed', scenario: outage('kill', 'all') },
    {
      name: 'leader-alone',
      about: 'logs are not synced, and only the leader loses power',
      scenario: outage('power', 'primary'),
    },
  ],
});

/** The load exceeds the consumer's capacity, so the consumer is in the middle of a batch when it is killed. */
const consumerKilled: Scenario = {
  ...appends(
    5,
    [{ nemesis: 'kill', options: { target: 'n1' }, first: [seconds(2.5), seconds(4.5)], lasts: seconds(0.5) }],
    { consumer: true },
  ),
  nodes: 1,
  workload: 'publish',
  workloadOptions: { producer: 'broker', consumer: 'broker' },
  rate: 70,
};

const consumerCrash = definePattern({
  id: 'kafka/consumer-crash',
  title: 'A consumer crashes between processing a record and committing its offset',
  card: {
    section: 'Kafka: Design, Message Delivery Semantics',
    symptoms: 'After a consumer crashes, some records in the topic are never processed, or are processed twice.',
    causes:
      'The consumer resumes at the committed offset. Committing before processing skips records, and committing afterwards repeats them.',
    detection: "Reconcile the consumer's effects with the topic's records around each restart or rebalance.",
    prevention:
      "Commit offsets after processing, and make processing idempotent, for example by recording each record's ID with its effect.",
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'commit-before-work',
      about: 'the consumer commits offsets before it processes the records',
      switches: { commitsFirst: true },
      expect: ['lost-event'],
      scenario: consumerKilled,
    }),
    defineFlaw({
      name: 'repeated-work',
      about: 'the consumer commits offsets after processing, but does not deduplicate records',
      switches: { skipsRepeats: false },
      expect: ['duplicate-effect'],
      scenario: consumerKilled,
    }),
  ],
});

const abortedRead = definePattern({
  id: 'kafka/aborted-read',
  title: 'Consumers read records from aborted transactions',
  card: {
    section: 'Kafka: Consumer Configs, `isolation.level`',
    symptoms: 'Consumers act on records from transactions that the producer aborted.',
    causes:
      "Aborted records stay in the log, and a consumer with `read_uncommitted` (the Java client's default) receives them.",
    detection: 'Check `isolation.level` on every consumer of a topic that has transactional producers.',
    prevention: 'Set `isolation.level=read_committed`.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'read-uncommitted',
      about: 'consumers use `read_uncommitted` (the default)',
      switches: { readCommitted: false },
      expect: ['phantom-read'],
      scenario: appends(10, [], { transactions: true }),
    }),
  ],
});

const polled = { workload: 'kafka', workloadOptions: { writesPerKey: 200 } };
/** Each fault lasts long enough for a new leader to be elected. */
const mixedFaults = faultsInTurn(seconds(7));

const consistency = definePattern({
  id: 'kafka/consistency',
  title: 'Three brokers under partitions, kills, pauses and clock jumps',
  card: {
    section: 'Kafka: Producer Configs, `acks`',
    symptoms:
      'A failure would show as Kafka records that are lost, duplicated, skipped or found at a different offset.',
    causes:
      'No cause is known: with its safe settings, Kafka is expected to pass under partitions, kills, pauses and clock jumps. Check first that these settings are in effect.',
    detection:
      'Compare the offsets that producers saw acknowledged with the records that consumers read at those offsets.',
    prevention:
      'Use three replicas, `acks=all`, `min.insync.replicas=2`, idempotent producers and `read_committed`, and disable unclean elections.',
  },
  worlds: ['docker'],
  controls: [
    {
      name: 'log',
      about: 'sends, polls and commits under partitions, kills and pauses',
      scenario: { ...appends(45, mixedFaults), ...polled },
    },
    {
      name: 'transactions',
      about: 'committed and aborted transactions under partitions, kills and pauses',
      scenario: appends(45, mixedFaults, { transactions: true }),
    },
    {
      name: 'clocks',
      about: 'sends, polls and commits under clock jumps',
      scenario: { ...appends(12, clockJumps), ...polled },
    },
    killAll({ times: 2, workload: 'append', workloadOptions: appendOptions, rate: 50, settings: { flushes: false } }),
  ],
});

export const kafka = defineTarget({
  name: 'kafka',
  kind: 'system',
  worlds: ['docker'],
  roles: allOfRole('broker'),
  defaultNodes: 3,
  reference: {
    replicas: 3,
    minInSync: 2,
    uncleanElections: false,
    flushes: true,
    acks: 'all',
    idempotence: true,
    retries: 0,
    transactions: false,
    readCommitted: true,
    consumer: false,
    commitsFirst: false,
    skipsRepeats: true,
  },
  system,
  configuration,
  clients: { append: appendClient, kafka: logClient, publish: publishClient },
  leads,
  patterns: [lostAtFailover, uncleanElection, duplicates, powerFailure, consumerCrash, abortedRead, consistency],
});
