/**
 * The `postgres` target: servers from Debian's package, with streaming replication if there are several. Its flaws are
 * the options that weaken durability, standby freshness and isolation.
 */

import { availability } from '#checkers/availability/availability';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { allOfRole, clockJumps, faultsInTurn } from '../parts/scenarios.ts';
import { registerClient, setClient, transactionClient } from './client.ts';
import { leads, system } from './cluster.ts';
import { configuration } from './configuration/index.ts';
import { failover } from './failover.ts';
import { readsAtStandby } from './workloads.ts';

const common = {
  concurrency: 6,
  rate: 150,
  settle: seconds(2),
  observeEvery: milliseconds(250),
  checkers: [availability()],
} as const;

const powerFailure = definePattern({
  id: 'postgres/power-failure',
  title: 'Commits are acknowledged before they are on disk',
  card: {
    section: 'PostgreSQL: Server Configuration, Write Ahead Log, `fsync`',
    symptoms: 'After a power failure, committed transactions are missing or PostgreSQL does not start.',
    causes:
      'With `fsync = off`, the server acknowledges commits that are only in the page cache, and data files can reach the disk before their WAL.',
    detection:
      'Run `SHOW fsync` on every server. Killing the process does not reveal the problem, because the page cache survives.',
    prevention: 'Keep `fsync = on` for any data that cannot be recreated.',
    resolution: 'Restore from a backup or promote a standby, because the data files may be corrupt.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'fsync-off',
      about: 'nothing is synced (`fsync = off`)',
      switches: { fsync: false },
      expect: ['lost-write'],
      scenario: {
        ...common,
        nodes: 1,
        workload: 'set',
        duration: seconds(5),
        faults: [
          { nemesis: 'power', first: [seconds(2), seconds(2.5)], lasts: [milliseconds(300), milliseconds(500)] },
        ],
      },
    }),
  ],
});

const promoted = (by: 'cut' | 'kill'): Scenario => ({
  ...common,
  workload: 'set',
  workloadOptions: { operationsPerKey: 500 },
  duration: seconds(9),
  faults: [
    {
      nemesis: failover.name,
      options: { by, patienceMs: 10_000 },
      first: [seconds(2), seconds(2.5)],
      lasts: [seconds(5), seconds(5.5)],
    },
  ],
});

const lostAtFailover = definePattern({
  id: 'postgres/lost-at-failover',
  title: 'Commits acknowledged by the primary alone are lost at failover',
  card: {
    section: 'PostgreSQL: High Availability, Log-Shipping Standby Servers, Synchronous Replication',
    symptoms: 'Committed transactions are missing after a PostgreSQL standby is promoted.',
    causes: 'With asynchronous replication, the primary acknowledges a commit before any standby has received it.',
    detection:
      "Compare the primary's WAL position with each standby's `flush_lsn` in `pg_stat_replication`. The difference is what a failover would lose.",
    prevention: 'Set `synchronous_standby_names`, and promote the standby that has received the most WAL.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'asynchronous-cut-off',
      about: 'replication is asynchronous, and an isolated primary keeps serving its clients',
      switches: { standbys: 'asynchronous' },
      expect: ['lost-write'],
      scenario: promoted('cut'),
    }),
    defineFlaw({
      name: 'asynchronous-killed',
      about: 'replication is asynchronous, and the primary is killed while the standbys are 1 s behind',
      switches: { standbys: 'asynchronous' },
      expect: ['lost-write'],
      scenario: promoted('kill'),
    }),
  ],
  controls: [
    {
      name: 'one-synchronous',
      about: 'the primary waits for one specific standby (`FIRST 1`) instead of any, and is isolated',
      scenario: { ...promoted('cut'), settings: { standbys: 'first' } },
    },
  ],
});

const staleStandby = definePattern({
  id: 'postgres/stale-standby',
  title: 'A read at a standby misses a recent write',
  card: {
    section: 'PostgreSQL: Server Configuration, Write Ahead Log, `synchronous_commit`',
    symptoms: 'A client commits on the primary and then does not see its change on a synchronous standby.',
    causes:
      'With `synchronous_commit = on`, a commit waits until the standby has flushed the WAL, but not until it has replayed it.',
    detection:
      'Compare `flush_lsn` with `replay_lsn` in `pg_stat_replication`, or write a row and read it from the standby at once.',
    prevention: 'Set `synchronous_commit = remote_apply`, or read from the primary after a write.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'acknowledged-before-applied',
      about: 'a commit is acknowledged before the standby has applied it (`synchronous_commit = on`)',
      switches: { synchronousCommit: 'on' },
      expect: ['stale-read', 'nonlinearizable'],
      scenario: { ...common, nodes: 2, workload: readsAtStandby.name, rate: 800, duration: seconds(10), faults: [] },
    }),
  ],
});

const isolated: Scenario = {
  ...common,
  nodes: 1,
  workload: 'txn-list-append',
  workloadOptions: { consistency: 'serializable' },
  duration: seconds(5),
  faults: [],
};

const isolation = definePattern({
  id: 'postgres/isolation',
  title: 'Isolation anomalies below serializable',
  card: {
    section: 'PostgreSQL: Concurrency Control, Transaction Isolation',
    symptoms:
      "Concurrent transactions overwrite each other's updates, or together violate a rule that each of them checked.",
    causes:
      'Read committed, the default, allows lost updates in read-then-write transactions. Repeatable read prevents those but allows write skew.',
    detection:
      'These anomalies raise no error. Check application invariants, and review transactions that write based on an earlier read.',
    prevention: 'Use the `serializable` isolation level, and retry transactions that fail with a serialization error.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'read-committed',
      about: 'each statement sees the data committed before it started (the default)',
      switches: { isolation: 'read-committed' },
      expect: ['lost-update', 'G-single-item', 'G-single'],
      scenario: isolated,
    }),
    defineFlaw({
      name: 'repeatable-read',
      about: 'each transaction sees one snapshot, which allows write skew',
      switches: { isolation: 'repeatable-read' },
      expect: ['G2-item', 'G2'],
      scenario: isolated,
    }),
  ],
});

const atPrimary: Scenario = {
  ...common,
  workload: 'register',
  duration: seconds(30),
  faults: faultsInTurn(seconds(2.5), 'random'),
  settings: { readsAtStandbys: false },
};

const consistency = definePattern({
  id: 'postgres/consistency',
  title: 'A primary with its standbys under partitions, kills and pauses',
  card: {
    section: 'PostgreSQL: High Availability, Log-Shipping Standby Servers, Synchronous Replication',
    symptoms: 'A failure would show as a stale read or a lost commit on a PostgreSQL primary, without any failover.',
    causes:
      'No cause is known: the primary is expected to stay linearizable under partitions, kills, pauses and clock jumps. Commits block while too few standbys respond.',
    detection:
      'Read acknowledged values back from the primary after each fault, and watch for sessions that wait for synchronous replication.',
    prevention: 'Keep `fsync = on`, read from the primary, and treat a commit that times out as possibly applied.',
  },
  worlds: ['docker'],
  controls: [
    {
      name: 'register',
      about: 'registers at the primary under partitions, kills and pauses, with a quorum of standbys',
      scenario: atPrimary,
    },
    {
      name: 'clocks',
      about: 'registers at the primary under clock jumps',
      scenario: { ...atPrimary, duration: seconds(11), faults: clockJumps },
    },
    {
      name: 'transactions',
      about: 'list transactions at one busy server must be serializable',
      scenario: {
        ...isolated,
        // Transactions must overlap even on a fast host, and short-lived keys make many of them meet on new rows.
        workloadOptions: { consistency: 'serializable', keys: 5, writesPerKey: 3, minLength: 3, maxLength: 6 },
        concurrency: 10,
        rate: 3000,
        duration: seconds(30),
      },
    },
    killAll(),
  ],
});

export const postgres = defineTarget({
  name: 'postgres',
  kind: 'system',
  worlds: ['docker'],
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: {
    fsync: true,
    standbys: 'quorum',
    synchronousCommit: 'remote_apply',
    isolation: 'serializable',
    readsAtStandbys: true,
  },
  system,
  configuration,
  clients: {
    register: registerClient,
    [readsAtStandby.name]: registerClient,
    set: setClient,
    'replicated-set': setClient,
    'txn-list-append': transactionClient,
  },
  leads,
  nemeses: [failover],
  workloads: [readsAtStandby],
  patterns: [powerFailure, lostAtFailover, staleStandby, isolation, consistency],
});
