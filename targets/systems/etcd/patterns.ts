/**
 * The `etcd` target: a three-member cluster from Debian's package. Its flaws are documented options (serializable
 * reads, locks without fencing). Its controls are long runs under partitions, kills and pauses, which must pass.
 */

import { availability } from '#checkers/availability/availability';
import { splitBrain } from '#checkers/coordination/split-brain';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Control, FaultRule, Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { allOfRole } from '../parts/scenarios.ts';
import { expiredLock, lockReference } from '../parts/versioned.ts';
import { registerClient, replicaClient, setClient, transactionClient } from './client.ts';
import { leads, system, timing } from './cluster.ts';
import { configuration } from './configuration/index.ts';
import { lockClient } from './lock.ts';

/**
 * Additional checkers for the runs below. An isolated leader checks its quorum once per election timeout and may have
 * heard from it just before, so it can take two timeouts to step down.
 */
const checkers = [splitBrain({ signs: 2, tolerance: 2.5 }), availability({ mustRecoverWithinMs: 10_000 })];

const isolated: Scenario = {
  workload: 'register',
  concurrency: 9,
  rate: 150,
  duration: seconds(10),
  settle: seconds(2),
  observeEvery: milliseconds(200),
  faults: [
    {
      nemesis: 'partition',
      options: { shape: 'isolate-random', spare: 'primary' },
      first: [seconds(2), seconds(3)],
      lasts: [seconds(4), seconds(5)],
    },
  ],
  checkers,
};

const serializableReads = defineFlaw({
  name: 'serializable-reads',
  about: "reads use etcd's `serializable` option, so one member serves them without a quorum",
  switches: { serializableReads: true },
  expect: ['stale-read', 'nonlinearizable'],
  scenario: isolated,
});

const staleRead = definePattern({
  id: 'etcd/stale-read',
  title: 'Stale reads from an isolated member',
  card: {
    section: 'etcd: API guarantees',
    symptoms:
      'Reads from one etcd member return old values during a partition, while the rest of the cluster keeps accepting writes.',
    causes:
      'The client requests `serializable` reads, which a member answers from its own state without a quorum. This is a documented trade-off for lower latency.',
    detection:
      "Compare the revision in each member's response headers. An isolated member's revision stops advancing, and it reports no leader.",
    prevention: 'Use the default linearizable reads if a result must be current. They fail on an isolated member.',
  },
  worlds: ['docker'],
  flaws: [serializableReads],
});

/** Repeats all three faults for the whole run. The seed determines their timing. */
const mixedFaults: readonly FaultRule[] = [
  {
    nemesis: 'partition',
    options: { shape: 'random' },
    first: [seconds(3), seconds(4)],
    lasts: [seconds(3), seconds(4)],
    gap: [seconds(9), seconds(11)],
  },
  {
    nemesis: 'kill',
    options: { target: 'primary' },
    first: [seconds(8), seconds(9)],
    lasts: [seconds(1), seconds(2)],
    gap: [seconds(11), seconds(13)],
  },
  {
    nemesis: 'pause',
    options: { target: 'random' },
    first: [seconds(12), seconds(13)],
    lasts: [seconds(2), seconds(3)],
    gap: [seconds(10), seconds(12)],
  },
];

const longRun = (workload: string, duration: number, rate: number): Scenario => ({
  workload,
  concurrency: 18,
  rate,
  duration: seconds(duration),
  settle: seconds(3),
  observeEvery: milliseconds(250),
  faults: mixedFaults,
  checkers,
});

const registerRun: Control = {
  name: 'register',
  about: 'registers under partitions, leader kills and pauses',
  scenario: longRun('register', 45, 300),
};

const setRun: Control = {
  name: 'set',
  about: 'sets must lose no writes under partitions, leader kills and pauses',
  scenario: longRun('set', 25, 150),
};

const transactionRun: Control = {
  name: 'transactions',
  about: 'list transactions must be strict serializable under partitions, leader kills and pauses',
  scenario: longRun('txn-list-append', 25, 150),
};

const splitBrainPattern = definePattern({
  id: 'etcd/split-brain',
  title: 'Three members under partitions, leader kills and pauses',
  card: {
    section: 'etcd: API guarantees',
    symptoms:
      'A failure would show as two etcd leaders that persist, a lost write, or a transaction history that is not strict serializable.',
    causes:
      'No cause is known: etcd is expected to pass under partitions, leader kills and pauses. An isolated leader may report itself as leader for about two election timeouts, but cannot commit.',
    detection:
      'Compare the leader and Raft term that each member reports, and verify acknowledged writes with linearizable reads.',
    prevention:
      'Run an odd number of members, keep the default linearizable reads, and treat a timed-out write as possibly applied.',
  },
  worlds: ['docker'],
  controls: [registerRun, setRun, transactionRun, killAll({ times: 10, rate: 200 })],
});

export const etcd = defineTarget({
  name: 'etcd',
  kind: 'system',
  label: 'P5',
  worlds: ['docker'],
  roles: allOfRole('member'),
  defaultNodes: 3,
  reference: { serializableReads: false, ...lockReference },
  system,
  configuration,
  clients: {
    register: registerClient,
    set: setClient,
    'replicated-set': replicaClient,
    'txn-list-append': transactionClient,
    lock: lockClient,
  },
  leads,
  facts: () => ({ electionTimeoutMs: timing.electionTimeoutMs }),
  patterns: [
    staleRead,
    splitBrainPattern,
    expiredLock('etcd', 'etcd: Notes on the usage of lock and lease', 'the revision of the lock’s key'),
  ],
});
