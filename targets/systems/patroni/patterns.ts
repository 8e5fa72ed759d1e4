/** The `patroni` target: PostgreSQL with automatic failover, coordinated by etcd. It uses the `postgres` clients. */

import { availability } from '#checkers/availability/availability';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { allOfRole } from '../parts/scenarios.ts';
import { registerClient, setClient, transactionClient } from '../postgres/client.ts';
import { leads } from '../postgres/cluster.ts';
import { system } from './cluster.ts';

/** Longer than an etcd election plus the leader's lease. */
const outage = seconds(20);

const adds = (duration: number, faults: Scenario['faults']): Scenario => ({
  workload: 'set',
  workloadOptions: { operationsPerKey: 500 },
  concurrency: 6,
  rate: 50,
  duration: seconds(duration),
  settle: seconds(5),
  observeEvery: milliseconds(500),
  faults,
  checkers: [availability()],
});

const lostAtFailover = definePattern({
  id: 'patroni/lost-at-failover',
  title: 'Commits acknowledged by an isolated primary are lost at failover',
  card: {
    section: 'Patroni: Replication modes',
    symptoms: 'Committed transactions are missing after Patroni promotes a standby.',
    causes:
      'Replication is asynchronous by default. An isolated primary keeps committing until it fails to renew its leader lock and is demoted.',
    detection:
      "Monitor replication lag, and compare the old primary's last WAL position with the point where the new timeline starts.",
    prevention:
      'Enable `synchronous_mode` and `synchronous_mode_strict`. Commits then block while no synchronous standby is available.',
  },
  worlds: ['docker'],
  flaws: [
    defineFlaw({
      name: 'asynchronous',
      about: 'commits are acknowledged without waiting for a standby (the default)',
      switches: { synchronousMode: false },
      expect: ['lost-write'],
      scenario: adds(30, [
        { nemesis: 'partition', options: { shape: 'isolate-primary' }, first: [seconds(5), seconds(6)], lasts: outage },
      ]),
    }),
  ],
});

const consistency = definePattern({
  id: 'patroni/consistency',
  title: 'Automatic failovers under partitions, kills and pauses',
  card: {
    section: 'Patroni: Replication modes',
    symptoms: 'A failure would show as a committed row that is missing after one of several automatic failovers.',
    causes:
      'No cause is known: in synchronous mode, Patroni is expected to promote only a standby that has every acknowledged commit.',
    detection:
      'After each failover, check that the promoted node was the synchronous standby, and read back the acknowledged rows.',
    prevention:
      'Keep `synchronous_mode` and `synchronous_mode_strict` on, and treat a commit that times out as possibly applied.',
  },
  worlds: ['docker'],
  controls: [
    {
      name: 'set',
      about: 'sets must lose no writes in synchronous mode, under a partition and a kill',
      scenario: adds(95, [
        {
          nemesis: 'partition',
          options: { shape: 'random' },
          first: [seconds(2), seconds(3)],
          lasts: outage,
          times: 1,
        },
        {
          nemesis: 'kill',
          options: { target: 'primary', patienceMs: 20_000 },
          // After the partition, a standby must become synchronous again. Until then, none may be promoted.
          first: [seconds(57), seconds(58)],
          lasts: outage,
          times: 1,
        },
      ]),
    },
    {
      name: 'pauses',
      about: 'sets must lose no writes when each primary in turn pauses for longer than its lease',
      scenario: {
        ...adds(120, [
          {
            nemesis: 'pause',
            options: { target: 'primary', patienceMs: 10_000 },
            first: seconds(3),
            lasts: outage,
            gap: seconds(10),
          },
        ]),
        settings: { separateEtcd: true },
        // Only a third of the clients use the primary, and there is none for much of the run.
        leastSuccess: 0.01,
      },
    },
    killAll({ times: 2, rate: 50, settings: { readsAtStandbys: true } }),
  ],
});

export const patroni = defineTarget({
  name: 'patroni',
  kind: 'system',
  worlds: ['docker'],
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { synchronousMode: true, isolation: 'serializable', readsAtStandbys: false, separateEtcd: false },
  system,
  clients: {
    register: registerClient,
    set: setClient,
    'replicated-set': setClient,
    'txn-list-append': transactionClient,
  },
  leads,
  patterns: [lostAtFailover, consistency],
});
