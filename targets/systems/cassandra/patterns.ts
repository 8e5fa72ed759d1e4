/** The `cassandra` target: tunable consistency, last-write-wins, and the limits of both. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { realSystem, staleValue, weakness } from '../parts/define.ts';
import { allOfRole, between, isolating, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { counterClient, pairClient, registerClient, setClient } from './client.ts';
import { system } from './cluster.ts';
import { deletions, pairs } from './workloads.ts';

const registers = {
  ...lightLoad,
  workload: 'register',
  workloadOptions: { casShare: 0, keys: 2 },
  rate: 30,
  duration: seconds(6),
};

const clockSkew = weakness('cassandra/clock-skew', {
  title: 'An update with an older timestamp is discarded',
  section: 'Cassandra: Dynamo, Data Versioning',
  symptoms: 'Cassandra acknowledges an update, but reads keep returning the previous value, even at QUORUM.',
  causes:
    'The write with the highest timestamp wins. An update that is stamped by a slow clock loses to an earlier one.',
  detection: "Monitor clock offsets, and compare the cell's `WRITETIME` with the time of the missing update.",
  prevention:
    'Use lightweight transactions if the order of updates matters. Synchronized clocks narrow the window for plain writes.',
  scenario: { ...registers, faults: [between(0.5, 6, 'clock', { offsetMs: 5000, direction: 'backwards' })] },
  expect: staleValue,
  flaws: {
    'last-write-wins': {
      about: 'plain writes at QUORUM, while a clock is 2.5 to 5 s behind',
      switches: { lightweight: false },
    },
  },
});

const staleRead = weakness('cassandra/stale-read', {
  title: 'A read at ONE misses a write at ONE',
  section: 'Cassandra: Dynamo, Tunable Consistency',
  symptoms: 'One Cassandra node returns old values while it is cut off from the others.',
  causes:
    'With reads and writes at consistency level ONE, the replica that is read need not be one that has the write.',
  detection:
    'Read the same key at ONE and at QUORUM and compare the results. Accumulating hints show that a replica is missing writes.',
  prevention: 'Use QUORUM for both reads and writes.',
  scenario: {
    ...registers,
    faults: [between(1.5, 5, 'partition', isolating('random'))],
    settings: { lightweight: false },
  },
  expect: staleValue,
  flaws: { one: { about: 'reads and writes wait for one replica', switches: { consistency: 'one' } } },
});

const halfBatch = weakness('cassandra/half-batch', {
  title: 'A read sees half of a logged batch',
  section: 'Cassandra: Data Manipulation, BATCH',
  symptoms: 'Of two rows that were written in one logged batch, a read finds one updated and the other not.',
  causes:
    'A logged batch guarantees that all its writes are eventually applied, but it is isolated only within one partition.',
  detection:
    'Find batches that span partitions, and store a shared version in their rows so that readers can notice a mismatch.',
  prevention: 'Keep rows that must change together in one partition.',
  scenario: { ...lightLoad, workload: pairs.name, rate: 200 },
  expect: ['fractured-read'],
  flaws: { 'two-partitions': { about: 'the rows are in different partitions', switches: { onePartition: false } } },
});

const countedTwice = weakness('cassandra/counted-twice', {
  title: 'A retried increment is counted twice',
  section: 'Cassandra: Data Types, Counters',
  symptoms: 'A Cassandra counter is higher than the sum of the intended increments.',
  causes:
    "An increment that timed out may have been applied, and counter updates are not idempotent, so the client's retry counts again.",
  detection: 'Correlate counter write timeouts with client retries, and reconcile the counter with its source events.',
  prevention: 'Store each increment as a row with a unique ID and sum the rows, or do not retry counter updates.',
  scenario: {
    ...lightLoad,
    workload: 'g-counter',
    workloadOptions: { readShare: 0, convergeWithinMs: 3000 },
    duration: seconds(6),
    faults: [between(3, 5, 'pause')],
  },
  expect: ['wrong-sum'],
  flaws: {
    'counter-column': { about: 'clients retry increments of a counter column', switches: { counterColumn: true } },
  },
});

const resurrection = weakness('cassandra/resurrection', {
  title: 'Deleted rows reappear',
  section: 'Cassandra: Compaction, Tombstones',
  symptoms: 'Rows that were deleted while a Cassandra node was down can be read again after it returns.',
  causes: 'The tombstones expired before that node received them, so its old copy of the rows looks like live data.',
  detection: "Compare each node's downtime, and the time since its last repair, with `gc_grace_seconds`.",
  prevention: 'Keep `gc_grace_seconds` longer than any outage plus a repair. Rebuild a node that was down for longer.',
  scenario: {
    ...lightLoad,
    workload: deletions.name,
    duration: seconds(6),
    faults: [between(3, 6, 'kill', { target: 'n3' })],
    settings: { lightweight: false },
  },
  expect: staleValue,
  flaws: { 'no-grace': { about: '`gc_grace_seconds = 0`', switches: { keepsTombstones: false } } },
});

const periodic = { commitlogSync: 'periodic' };

const powerFailure = weakness('cassandra/power-failure', {
  title: 'Writes are acknowledged before the commit log is synced',
  section: 'Cassandra: Storage Engine, Commit Log',
  symptoms: 'Acknowledged Cassandra writes are missing after all their replicas lose power.',
  causes: 'In the default `periodic` mode, a write is acknowledged before the commit log is synced.',
  detection:
    'Check `commitlog_sync` and its period on each node. Writes from the last period before the outage are at risk.',
  prevention: 'Set `commitlog_sync` to `batch` or `group`, or place replicas where they do not lose power together.',
  scenario: {
    ...lightLoad,
    // One node is enough: replication does not help if all replicas lose power, and restarting three JVMs is slow.
    nodes: 1,
    workload: 'deliveries',
    duration: seconds(4),
    faults: [between(3.5, 4, 'power', { target: 'all' })],
    settings: { consistency: 'one' },
  },
  expect: ['lost-write'],
  flaws: { periodic: { about: '`commitlog_sync: periodic`', switches: periodic } },
  controls: {
    group: { about: '`commitlog_sync: group`', settings: { commitlogSync: 'group' } },
    killed: {
      about: 'periodic sync, with the node killed 1.5 s after the last write',
      // Even a kill loses the last 100 ms, the interval at which the commit log writes its replay markers.
      workloadOptions: { quietMs: 2000 },
      settings: periodic,
      faults: [between(3.5, 4, 'kill', { target: 'all' })],
    },
  },
});

const consistency = underMixedFaults('cassandra', {
  invariant: 'lightweight transactions are linearizable',
  detection:
    'Read registers back at SERIAL consistency after each fault, and compare them with the acknowledged updates.',
  prevention: 'Use lightweight transactions for every write to such a row, and treat a timeout as possibly applied.',
  workload: 'register',
  rate: 20,
  target: 'random',
  faultSeconds: 2.5,
  controls: [killAll({ workload: 'deliveries', times: 2, rate: 20, settings: { lightweight: false } })],
});

export const cassandra = defineTarget({
  ...realSystem,
  name: 'cassandra',
  roles: allOfRole('replica'),
  defaultNodes: 3,
  reference: {
    consistency: 'quorum',
    lightweight: true,
    onePartition: true,
    counterColumn: false,
    keepsTombstones: true,
    commitlogSync: 'batch',
  },
  system,
  clients: {
    register: registerClient,
    [deletions.name]: registerClient,
    set: setClient,
    deliveries: setClient,
    [pairs.name]: pairClient,
    'g-counter': counterClient,
  },
  workloads: [pairs, deletions],
  patterns: [clockSkew, staleRead, halfBatch, countedTwice, resurrection, powerFailure, consistency],
});
