/** The `patroni` target: PostgreSQL with automatic failover, coordinated by etcd. It uses the `postgres` clients. */
import { availability } from '../../../checkers/availability/availability.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Scenario } from '../../../harness/core/model/target.ts';
import { installOf } from '../parts/library.ts';
import { allOfRole, faultsInTurn } from '../parts/scenarios.ts';
import { registerClient, setClient, transactionClient } from '../postgres/client.ts';
import { leads } from '../postgres/cluster.ts';
import { library } from '../postgres/connection.ts';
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
    symptoms: 'Committed transactions are missing after an automatic failover',
    causes: 'Asynchronous replication: a primary that is cut off takes writes until it fails to renew its lease',
    prevention: '`synchronous_mode` and `synchronous_mode_strict`',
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
  card: lostAtFailover.card,
  worlds: ['docker'],
  flaws: [],
  controls: [
    {
      name: 'set',
      about: 'sets must lose no writes in synchronous mode',
      scenario: adds(115, faultsInTurn(outage)),
    },
  ],
});

export const patroni = defineTarget({
  name: 'patroni',
  kind: 'system',
  install: installOf(library),
  worlds: ['docker'],
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { synchronousMode: true, isolation: 'serializable', readsAtStandbys: false },
  system,
  clients: { register: registerClient, set: setClient, 'txn-list-append': transactionClient },
  leads,
  patterns: [lostAtFailover, consistency],
});
