/**
 * The `redis` target: servers from Debian's package, with an append-only file. Its flaws are weak sync policies,
 * clients that do not wait for replicas, and locks without fencing.
 */

import { availability } from '#checkers/availability/availability';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule, Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { allOfRole, clockJumps, faultsInTurn } from '../parts/scenarios.ts';
import { appendClient, setClient } from './client.ts';
import { configuration } from './configuration/index.ts';
import { lockClient } from './lock.ts';
import { kindOf, leads, system } from './server.ts';
import { lostEntries, streamClient } from './streams.ts';

const unsyncedWrites = definePattern({
  id: 'redis/unsynced-writes',
  title: 'Writes are acknowledged before they are on disk',
  card: {
    section: 'Redis: Append Only File HOWTO, How durable is the append only file?',
    symptoms: 'After a power failure, Redis starts normally but many acknowledged writes are missing.',
    causes: 'With `appendfsync no`, the operating system decides when the append-only file reaches the disk.',
    detection:
      'Run `CONFIG GET appendfsync`, and compare the latest acknowledged writes with the data after a restart.',
    prevention: 'Use `appendfsync always` if no acknowledged write may be lost. It makes writes slower.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'appendfsync-no',
      about: 'the operating system decides when the append-only file is synced (`appendfsync no`)',
      switches: { appendfsync: 'no' },
      expect: ['lost-write'],
      scenario: {
        workload: 'append',
        concurrency: 6,
        rate: 200,
        duration: seconds(5),
        settle: seconds(1),
        observeEvery: milliseconds(250),
        faults: [
          {
            nemesis: 'power',
            first: [seconds(2), seconds(2.5)],
            lasts: [milliseconds(300), milliseconds(500)],
          },
        ],
        checkers: [availability()],
      },
    }),
  ],
});

const common = {
  workload: 'set',
  workloadOptions: { operationsPerKey: 500 },
  concurrency: 6,
  rate: 150,
  observeEvery: milliseconds(500),
  // These scenarios have no disk faults, so syncing every write would only slow the host down.
  settings: { appendfsync: 'everysec' },
  checkers: [],
} as const;

const primary: Omit<FaultRule, 'nemesis'> = {
  options: { target: 'primary', patienceMs: 10_000 },
  first: [seconds(2), seconds(3)],
  lasts: [seconds(6), seconds(7)],
};

/** Sentinels check for a former primary every 10 s, and clients can write to it until then. */
const failover = (fault: FaultRule): Scenario => ({
  ...common,
  nodes: 3,
  duration: seconds(14),
  settle: seconds(14),
  faults: [fault],
});

const notWaiting = {
  switches: { waitsForReplicas: false },
  expect: ['lost-write'],
} as const;

const lostAtFailover = definePattern({
  id: 'redis/lost-at-failover',
  title: 'Writes acknowledged by the primary alone are lost at failover',
  card: {
    section: 'Redis: High availability with Redis Sentinel, Example 2',
    symptoms: 'Acknowledged writes are missing after Sentinel promotes a replica.',
    causes:
      'Replication is asynchronous. A primary that was isolated, paused or restarted accepts writes until Sentinel makes it a replica, and then discards them.',
    detection: 'Alert when two servers report `role:master`, and compare replication offsets in `INFO replication`.',
    prevention:
      'Count a write as successful only after `WAIT` confirms it on all replicas. This narrows the risk but does not make Redis strongly consistent.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      ...notWaiting,
      name: 'cut-off',
      about: 'clients do not wait for replicas, and the primary is isolated from the other servers and their Sentinels',
      scenario: failover({
        ...primary,
        nemesis: 'partition',
        options: { shape: 'isolate-primary', patienceMs: 10_000 },
      }),
    }),
    defineFlaw({
      ...notWaiting,
      name: 'killed',
      about: 'clients do not wait for replicas, and the primary is killed and restarted',
      scenario: failover({ ...primary, nemesis: 'kill' }),
    }),
    defineFlaw({
      ...notWaiting,
      name: 'paused',
      about: 'clients do not wait for replicas, and the primary is paused and resumed',
      scenario: failover({ ...primary, nemesis: 'pause' }),
    }),
  ],
  controls: [
    {
      name: 'calm',
      about: 'clients do not wait for replicas, and no fault is injected',
      scenario: {
        ...common,
        nodes: 3,
        duration: seconds(8),
        settle: seconds(1),
        faults: [],
        settings: notWaiting.switches,
      },
    },
  ],
});

const sharded: Scenario = {
  ...common,
  nodes: 6,
  // Enough keys for every primary to own some.
  workloadOptions: { keys: 12, operationsPerKey: 500 },
  duration: seconds(12),
  settle: seconds(8),
  faults: [],
};

const lostInCluster = definePattern({
  id: 'redis/lost-in-cluster',
  title: 'An isolated cluster primary acknowledges writes that are later discarded',
  card: {
    section: 'Redis: Redis cluster specification, Write safety',
    symptoms: "After a partition in a Redis Cluster, acknowledged writes to one primary's slots are missing.",
    causes:
      'The isolated primary accepts writes until the node timeout expires, while the majority promotes its replica without them.',
    detection: 'Watch for primaries without a connected replica, and for failovers in `CLUSTER NODES`.',
    prevention:
      'Count a write as successful only after `WAIT` confirms it on the replica. A shorter `cluster-node-timeout` narrows the window.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      ...notWaiting,
      name: 'cut-off',
      about: 'clients do not wait for the replica, and a primary is isolated',
      scenario: {
        ...sharded,
        faults: [{ ...primary, nemesis: 'partition', options: { shape: 'isolate-primary', patienceMs: 10_000 } }],
      },
    }),
  ],
  controls: [
    {
      name: 'killed',
      about: 'a primary is killed and restarted',
      scenario: { ...sharded, faults: [{ ...primary, nemesis: 'kill' }] },
    },
  ],
});

const expiredLock = definePattern({
  id: 'redis/expired-lock',
  title: 'A former lock holder writes to the protected resource',
  card: {
    section: 'Redis: Distributed Locks with Redis',
    symptoms: 'Two clients write to a resource that a Redis lock should protect.',
    causes:
      "The holder pauses for longer than the lock's TTL. Another client acquires the lock, and the first one resumes without knowing.",
    detection:
      'Alert when a critical section outlasts the TTL, or when a client finds on release that it no longer owns the lock.',
    prevention:
      'Issue an increasing fencing token with each grant, and make the resource reject tokens below the highest that it has seen.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'no-fencing',
      about: 'the protected resource accepts writes without checking the fencing token',
      switches: { fencing: false },
      expect: ['stale-token-write'],
      scenario: {
        ...common,
        nodes: 1,
        workload: 'lock',
        workloadOptions: { ttlMs: 300, holder: 'server', resource: 'server' },
        duration: seconds(8),
        settle: seconds(1),
        faults: [],
        leastSuccess: 0.01,
        settings: { ...common.settings, clientPauseMs: 500 },
      },
    }),
  ],
});

const withSentinels = { ...common, nodes: 3, settings: {} };

const consistency = definePattern({
  id: 'redis/consistency',
  title: 'A primary with replicas and Sentinels under partitions, kills, pauses and clock jumps',
  card: {
    section: 'Redis: High availability with Redis Sentinel, Example 2',
    symptoms: 'A failure would show as a missing write that `WAIT` had confirmed on all Redis replicas.',
    causes:
      'No cause is known for these faults, because any replica that Sentinel can promote has the write. Redis does not promise this for every combination of failures.',
    detection:
      'Read back the confirmed writes after each failover, and check that clients compare the result of `WAIT` with the number of replicas.',
    prevention:
      'Enable the append-only file on all servers, and treat a write that too few replicas confirmed as indeterminate.',
  },
  worlds: ['docker'],
  controls: [
    {
      name: 'set',
      about: 'sets whose clients wait for all replicas, under partitions, kills and pauses',
      scenario: { ...withSentinels, duration: seconds(37), settle: seconds(14), faults: faultsInTurn(seconds(6)) },
    },
    {
      name: 'clocks',
      about: "sets whose clients wait for all replicas, while the primary's clock jumps",
      scenario: { ...withSentinels, duration: seconds(11), settle: seconds(2), faults: clockJumps },
    },
    killAll({ nodes: 3 }),
  ],
});

export const redis = defineTarget({
  name: 'redis',
  kind: 'system',
  label: 'P3',
  worlds: ['docker'],
  roles(count) {
    kindOf(count);
    return allOfRole('server')(count);
  },
  defaultNodes: 1,
  reference: { appendfsync: 'always', waitsForReplicas: true, fencing: true, clientPauseMs: 0 },
  system,
  clients: {
    append: appendClient,
    set: setClient,
    'replicated-set': setClient,
    lock: lockClient,
    deliveries: streamClient,
  },
  configuration,
  leads,
  patterns: [unsyncedWrites, lostAtFailover, lostInCluster, expiredLock, lostEntries, consistency],
});
