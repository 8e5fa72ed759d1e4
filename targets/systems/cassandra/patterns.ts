/** The `cassandra` target: tunable consistency, last-write-wins, and the limits of both. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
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
  symptoms: 'Acknowledged updates are never read',
  causes: 'The highest timestamp wins, and the clock of the coordinator is behind',
  prevention: 'Lightweight transactions, or clocks that agree',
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
  symptoms: 'A node that is cut off returns old values',
  causes: 'The replicas that are read need not include one that was written',
  prevention: 'QUORUM for both',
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
  symptoms: 'Of two rows that were written together one is new and one is old',
  causes: 'A batch is isolated only within a partition',
  prevention: 'What belongs together is in one partition',
  scenario: { ...lightLoad, workload: pairs.name, rate: 200 },
  expect: ['fractured-read'],
  flaws: { 'two-partitions': { about: 'the rows are in different partitions', switches: { onePartition: false } } },
});

const countedTwice = weakness('cassandra/counted-twice', {
  title: 'A retried increment is counted twice',
  section: 'Cassandra: Data Types, Counters',
  symptoms: 'A counter is higher than all that was added',
  causes: 'An increment is not idempotent, and one without an answer may have been applied',
  prevention: 'A row for each increment',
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
  symptoms: 'Rows that were deleted while a node was down are read again',
  causes: 'The tombstones expired before that node heard of them',
  prevention: '`gc_grace_seconds` longer than any outage',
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
  symptoms: 'Writes are gone after a power failure of all their replicas',
  causes: 'By default the commit log is synced periodically',
  prevention: '`commitlog_sync: batch` or `group`',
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
  workload: 'register',
  rate: 20,
  target: 'random',
  faultSeconds: 2.5,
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
