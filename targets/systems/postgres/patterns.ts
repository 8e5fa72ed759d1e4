/**
 * The `postgres` target: servers from Debian's package, with streaming replication if there are several. Its flaws are
 * the options that weaken durability, standby freshness and isolation.
 */
import { availability } from '../../../checkers/availability/availability.ts';
import { transform } from '../../../harness/core/generators/generators.ts';
import {
  defineFlaw,
  definePattern,
  defineTarget,
  defineWorkload,
  milliseconds,
  seconds,
} from '../../../harness/core/model/define.ts';
import type { Scenario } from '../../../harness/core/model/target.ts';
import { register } from '../../../workloads/register.ts';
import { installOf } from '../parts/library.ts';
import { allOfRole, clockJumps, faultsInTurn } from '../parts/scenarios.ts';
import { registerClient, setClient, transactionClient } from './client.ts';
import { leads, system } from './cluster.ts';
import { library } from './connection.ts';
import { failover } from './failover.ts';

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
    symptoms: 'Committed transactions are gone after a power failure, or the database no longer starts',
    causes: 'The server does not wait until its log is on the disk',
    prevention: '`fsync = on`',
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
    symptoms: 'Committed transactions are missing after a failover',
    causes: 'Asynchronous replication: the primary acknowledges what no standby has yet',
    prevention: '`synchronous_standby_names`, and promoting the standby that has received most',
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

/** Sends writes to the primary and reads to a standby, like an application that uses read replicas. */
const readsAtStandby = defineWorkload({
  ...register,
  name: 'reads-at-standby',
  about: 'registers that are written at the first node and read at the second',
  generator: (plan) =>
    transform(
      (invocation) => ({ ...invocation, node: plan.nodes[invocation.action === 'read' ? 1 : 0] as string }),
      register.generator(plan),
    ),
});

const staleStandby = definePattern({
  id: 'postgres/stale-standby',
  title: 'A read at a standby misses a recent write',
  card: {
    section: 'PostgreSQL: Server Configuration, Write Ahead Log, `synchronous_commit`',
    symptoms: 'A client does not read at a standby what it has just written',
    causes: 'A synchronous standby has the transaction on its disk when it is acknowledged, and applies it later',
    prevention: '`synchronous_commit = remote_apply`',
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
    symptoms: 'Updates are lost, or two transactions each decide by what the other one changes',
    causes: 'An isolation level below serializable; the default is read committed',
    prevention: '`serializable`, and trying again what could not be serialized',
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
  card: { ...lostAtFailover.card, symptoms: 'Old values are read, or committed ones are lost, without any failover' },
  worlds: ['docker'],
  flaws: [],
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
  ],
});

export const postgres = defineTarget({
  name: 'postgres',
  kind: 'system',
  install: installOf(library),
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
  clients: {
    register: registerClient,
    [readsAtStandby.name]: registerClient,
    set: setClient,
    'txn-list-append': transactionClient,
  },
  leads,
  nemeses: [failover],
  workloads: [readsAtStandby],
  patterns: [powerFailure, lostAtFailover, staleStandby, isolation, consistency],
});
