/** The `evcache` target: the EVCache client, which writes to one memcached per zone and reads from one of them. */

import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { javaSource } from '../java-source.ts';
import { image as memcached, server } from '../memcached/cluster.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { registerService, request, servicePort } from '../parts/http.ts';
import { java, jvmImage } from '../parts/jvm.ts';
import { between, isolating, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { script } from '../parts/shell.ts';

/**
 * The program takes the number of zones that must accept a write. It reports a miss as an error, because a cache may
 * evict a key at any time and a miss says nothing about the value.
 */
const source = () => javaSource('evcache/Main.java');

const system: System = {
  image: jvmImage('evcache', { jars: ['com.netflix.evcache:evcache-core:5.9.0'], source }),
  images: [memcached],
  container(node, [first, ...zones], { waitsForAll }) {
    if (node !== first) return server;
    // A fixed node list replaces discovery through Eureka and cloud metadata.
    const list = `-DCACHE.use.simple.node.list.provider=true '-DCACHE-NODES=${zones.map((zone) => `${zone}=${zone}:11211`).join(';')}'`;
    const command = script(`exec ${java('evcache')} ${list} Main ${waitsForAll === true ? zones.length : 1}`);
    return { image: 'evcache', command, ports: [servicePort], after: zones };
  },
  ready: (address) => request<boolean>(address, '/write/ready/1'),
};

const registers = { workload: 'register', workloadOptions: { consistency: 'regular', keys: 20 } };

const staleZone = weakness('evcache/stale-zone', {
  title: 'A zone that missed writes serves stale values',
  section: 'EVCache: `EVCacheLatch`',
  symptoms: 'After a partition heals, EVCache reads from one zone return values that were overwritten.',
  causes:
    'The application accepted a write that only one zone had confirmed. In this setup, nothing repairs the zone that missed it.',
  detection: 'Count writes whose latch reports a failed zone, and compare a sample of keys across zones.',
  prevention:
    'Count a write as successful only if its `EVCacheLatch` confirms every zone, and use TTLs to limit staleness.',
  scenario: {
    ...lightLoad,
    ...registers,
    duration: seconds(8),
    settle: seconds(8),
    // n3 is the zone that is read first. Without the reset, TCP would deliver the missed writes after the heal.
    faults: [between(3, 7, 'partition', isolating('n3')), between(6, 6.2, 'reset', { target: 'n3' })],
  },
  expect: ['irregular-read'],
  flaws: { 'one-zone': { about: 'a write succeeds as soon as one zone accepts it', switches: { waitsForAll: false } } },
});

export const evcache = defineTarget({
  ...realSystem,
  name: 'evcache',
  roles: rolesInOrder('client', 'cache'),
  clientRole: 'client',
  defaultNodes: 3,
  reference: { waitsForAll: true },
  system,
  clients: { register: registerService },
  patterns: [
    staleZone,
    underMixedFaults('evcache', {
      ...registers,
      invariant: 'no cache hit is older than a write that all zones accepted',
      detection: 'After a zone returns, compare its values with the writes that every zone confirmed.',
      prevention: 'Wait for the latch of each write, and treat a write that any zone missed as indeterminate.',
      target: 'n3',
      faultSeconds: 2,
    }),
  ],
});
