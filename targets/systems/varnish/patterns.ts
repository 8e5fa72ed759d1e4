/** The `varnish` target: registers that are written at the origin and read through the cache. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { callerAndBackends, withBackends } from '../parts/backend.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { httpClient, request, servicePort } from '../parts/http.ts';
import { between, isolating, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { script } from '../parts/shell.ts';

const origin = 'n2';

const system = withBackends({ name: 'varnish', packages: ['varnish'] }, (_, { graceSeconds }) =>
  script(
    `exec varnishd -F -j none -n /tmp/varnish -a :${servicePort} -b ${origin}:${servicePort} -T none -s malloc,16m -l 2m -t 0.2 ` +
      `-p default_grace=${graceSeconds} -p first_byte_timeout=0.7 -p thread_pools=1 -p thread_pool_min=20`,
  ),
);

const registers = {
  workload: 'register',
  workloadOptions: { staleWithinMs: 1500, operationsPerKey: 1000 },
  concurrency: 12,
};

const grace = weakness('varnish/grace', {
  title: 'An object is served long after its TTL has expired',
  section: 'Varnish: Grace mode and keep',
  symptoms: 'While the origin is unreachable, Varnish serves objects that are seconds older than their TTL allows.',
  causes: 'Grace mode serves an expired object while a new one is being fetched. The default grace period is 10 s.',
  detection: 'Compare the `Age` response header with the TTL, and watch the `cache_hit_grace` counter.',
  prevention: 'Set the grace period to 0 for content for which an error is better than an old value.',
  scenario: {
    ...lightLoad,
    ...registers,
    duration: seconds(6),
    faults: [between(1.5, 5, 'partition', isolating(origin))],
  },
  expect: ['too-stale'],
  flaws: { 'default-grace': { about: '`default_grace = 10`', switches: { graceSeconds: 10 } } },
});

export const varnish = defineTarget({
  ...realSystem,
  ...callerAndBackends,
  name: 'varnish',
  defaultNodes: 2,
  reference: { graceSeconds: 0 },
  system,
  clients: {
    register: httpClient({
      read: ({ address }, { key }) => request(address, `/value/${key}`, { method: 'GET', timeoutMs: 1000 }),
      write: (_, { key, input, cluster }) => request(cluster.address(origin), `/value/${key}/${input}`),
    }),
  },
  patterns: [
    grace,
    underMixedFaults('varnish', {
      ...registers,
      invariant: 'no read is more than 1.5 s stale',
      detection: 'Compare the `Age` header of responses with the TTL while the origin is unavailable.',
      prevention: 'Use a short TTL and no grace period, so that clients get an error instead of an old value.',
      target: origin,
      faultSeconds: 2.5,
    }),
  ],
});
