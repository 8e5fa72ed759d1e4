/** The `memcached` target: servers behind twemproxy, which shards keys by consistent hashing, and a database. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { between, isolating, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { cacheAsideClient } from './client.ts';
import { system } from './cluster.ts';
import { configuration } from './configuration/index.ts';

const registers = { workload: 'register', workloadOptions: { staleWithinMs: 1000, keys: 20 }, settle: seconds(3) };

const staleFill = weakness('memcached/stale-fill', {
  title: 'A slow cache fill restores a value that a write has invalidated',
  section: 'Scaling Memcache at Facebook, Leases',
  symptoms: 'One memcached key keeps an old value until it is written again, although the database has the new one.',
  causes:
    "A reader loads the old value, a writer updates the database and deletes the key, and then the reader's `set` stores the old value.",
  detection:
    'Compare a sample of cached values with the database, especially for keys that are read and written concurrently.',
  prevention: 'On a miss, `add` a placeholder and fill it with `cas`, so that a delete in between makes the fill fail.',
  // Each key gets few operations, so that a stale entry is not overwritten.
  scenario: {
    ...lightLoad,
    ...registers,
    workloadOptions: { staleWithinMs: 1000, keys: 1, operationsPerKey: 3 },
    rate: 200,
  },
  expect: ['too-stale'],
  flaws: {
    'plain-set': {
      about: 'the cache is filled with `set`, up to 10 ms after the database read',
      switches: { leases: false },
    },
  },
});

const rehashing = weakness('memcached/rehashing', {
  title: 'A server rejoins the ring with stale values',
  section: 'twemproxy: Configuration, `auto_eject_hosts`',
  symptoms: 'Old values reappear when a memcached server rejoins the pool after a partition.',
  causes:
    'While twemproxy had ejected the server, the deletes for its keys went to another server. It returns with its old entries.',
  detection: "Correlate stale reads with server ejections in twemproxy's statistics.",
  prevention:
    'For data that must be fresh, disable `auto_eject_hosts` and fail a write if its delete fails, or flush a server before it rejoins.',
  scenario: { ...lightLoad, ...registers, rate: 80, faults: [between(2, 5, 'partition', isolating('n3'))] },
  expect: ['too-stale'],
  flaws: {
    'auto-eject': { about: 'an unresponsive server is ejected from the ring', switches: { ejectsHosts: true } },
  },
});

export const memcached = defineTarget({
  ...realSystem,
  name: 'memcached',
  roles: rolesInOrder('router', 'database', 'cache'),
  clientRole: 'router',
  defaultNodes: 4,
  reference: { leases: true, ejectsHosts: false, fillMs: 10 },
  system,
  configuration,
  clients: { register: cacheAsideClient },
  patterns: [
    staleFill,
    rehashing,
    underMixedFaults('memcached', {
      ...registers,
      invariant: 'no read is more than 1 s stale',
      detection: 'Compare cached values with the database after a cache server returns.',
      prevention:
        'Fill the cache with `add` and `cas`, keep the hash ring fixed, and fail a write if its delete fails.',
      target: 'n3',
      faultSeconds: 2,
    }),
  ],
});
