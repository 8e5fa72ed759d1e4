/**
 * The target `postgres`: real servers from Debian's package, with streaming replication where there are several. What it keeps of what it
 * acknowledged, what its standbys show and how isolated its transactions are is said by options of its own, so these are the flaws.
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

const usual = {
  concurrency: 6,
  rate: 150,
  settle: seconds(2),
  observeEvery: milliseconds(250),
  checkers: [availability()],
} as const;

const powerFailure = definePattern({
  id: 'postgres/power-failure',
  title: 'Acknowledged before it is on the disk',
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
        ...usual,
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
  ...usual,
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
  title: 'Acknowledged by the primary alone, and gone when a standby is promoted',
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
      about:
        'no standby has to have a transaction when it is acknowledged; the primary is cut off and serves its clients on',
      switches: { standbys: 'asynchronous' },
      expect: ['lost-write'],
      scenario: promoted('cut'),
    }),
    defineFlaw({
      name: 'asynchronous-killed',
      about:
        'no standby has to have a transaction when it is acknowledged; the primary is killed while they are a second behind',
      switches: { standbys: 'asynchronous' },
      expect: ['lost-write'],
      scenario: promoted('kill'),
    }),
  ],
  controls: [
    {
      name: 'one-synchronous',
      about: 'the primary waits for one named standby (`FIRST 1`) in place of any, and is cut off',
      scenario: { ...promoted('cut'), settings: { standbys: 'first' } },
    },
  ],
});

/** Writes go to the primary and reads to a standby, as where an application sends its reads to replicas. */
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
  title: 'What was just written is not read at the standby',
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
      about:
        'the standby has written a transaction when it is acknowledged, and not applied it (`synchronous_commit = on`)',
      switches: { synchronousCommit: 'on' },
      expect: ['stale-read', 'nonlinearizable'],
      scenario: { ...usual, nodes: 2, workload: readsAtStandby.name, rate: 800, duration: seconds(10), faults: [] },
    }),
  ],
});

const isolated: Scenario = {
  ...usual,
  nodes: 1,
  workload: 'txn-list-append',
  workloadOptions: { consistency: 'serializable' },
  duration: seconds(5),
  faults: [],
};

const isolation = definePattern({
  id: 'postgres/isolation',
  title: 'Transactions that see half of each other',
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
      about: 'each statement sees what is committed when it begins, which is the default',
      switches: { isolation: 'read-committed' },
      expect: ['lost-update', 'G-single-item', 'G-single'],
      scenario: isolated,
    }),
    defineFlaw({
      name: 'repeatable-read',
      about: 'each transaction sees one snapshot, and two may write what the other one has read',
      switches: { isolation: 'repeatable-read' },
      expect: ['G2-item', 'G2'],
      scenario: isolated,
    }),
  ],
});

const atPrimary: Scenario = {
  ...usual,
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
      about: 'registers at the primary while its clock jumps',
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
