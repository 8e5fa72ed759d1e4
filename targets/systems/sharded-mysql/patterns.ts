/** The `sharded-mysql` target: independent MySQL servers behind a small custom router. */

import type { ImageRecipe, System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { mysql } from '../mysql/patterns.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { httpClient, registerService, request, servicePort, serviceReady } from '../parts/http.ts';
import { java, jvmImage } from '../parts/jvm.ts';
import { lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { script } from '../parts/shell.ts';
import { accounts, source } from './router.ts';

const router = jvmImage('sql-router', { jars: ['org.mariadb.jdbc:mariadb-java-client:3.5.3'], source });

const system: System = {
  image: mysql.system.image as ImageRecipe,
  images: [router],
  container: (node, [first, ...shards], { locksReads }) =>
    node === first
      ? {
          image: router.name,
          command: script(`exec ${java(router.name)} Main ${locksReads} ${shards.join()}`),
          ports: [servicePort],
          after: shards,
        }
      : mysql.system.container(node, [node], { isolation: 'REPEATABLE-READ' }),
  ready: serviceReady,
};

const crossShardRead = weakness('sharded-mysql/cross-shard-read', {
  title: 'A cross-shard read sees half of a transfer',
  section: 'Vitess: Shard Isolation and Atomicity Model',
  symptoms: 'A query across MySQL shards returns account balances that do not add up to the known total.',
  causes: 'Each shard is read at its own snapshot, so a transfer can be visible on one shard and not yet on the other.',
  detection:
    'Check a cross-shard invariant repeatedly under load. An error that disappears on the next read points to this anomaly.',
  prevention: 'Use locking reads across the shards, or keep rows that must be read together on one shard.',
  scenario: {
    ...lightLoad,
    workload: 'bank',
    workloadOptions: { accounts, readShare: 0.5, mayBeNegative: true },
    rate: 100,
  },
  expect: ['wrong-total'],
  flaws: {
    snapshots: { about: 'reads take no locks, so each shard uses its own snapshot', switches: { locksReads: false } },
  },
});

export const shardedMysql = defineTarget({
  ...realSystem,
  name: 'sharded-mysql',
  roles: rolesInOrder('router', 'shard'),
  clientRole: 'router',
  defaultNodes: 3,
  reference: { locksReads: true },
  system,
  clients: {
    register: registerService,
    bank: httpClient({
      read: ({ address }) => request(address, '/balances'),
      transfer: ({ address }, { input }) => request(address, `/transfer/${(input as readonly string[]).join('/')}`),
    }),
  },
  patterns: [
    crossShardRead,
    underMixedFaults('sharded-mysql', {
      invariant: 'registers are linearizable',
      detection:
        'Read keys back through the router after a shard returns, and compare them with the acknowledged writes.',
      prevention: 'Keep each key on exactly one shard, and do not retry a write whose outcome is unknown.',
      workload: 'register',
      workloadOptions: { casShare: 0 },
      rate: 20,
      target: 'n2',
      faultSeconds: 2,
    }),
  ],
});
