/** The `memcached` target: servers behind twemproxy, which shards keys by consistent hashing, and a database. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { System } from '../../../harness/core/model/target.ts';
import { backend, backendImage } from '../parts/backend.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { between, isolating, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { withSession } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';
import { openSocket } from '../parts/socket.ts';
import { cacheAsideClient, databaseNode, send } from './client.ts';

const port = 11211;

export const image = { name: 'memcached', packages: ['memcached', 'nutcracker'] };
export const server = { image: image.name, command: ['memcached', '-u', 'nobody', '-t', '1'], ports: [port] };

const system: System = {
  image,
  images: [backendImage],
  container(node, [router, , ...servers], { ejectsHosts }) {
    if (node === databaseNode) return backend;
    if (node !== router) return server;
    const pool = `pool:
  listen: 0.0.0.0:${port}
  hash: md5
  distribution: ketama
  timeout: 300
  auto_eject_hosts: ${ejectsHosts}
  server_failure_limit: 1
  server_retry_timeout: 2000
  servers:`;
    const command = script(
      writeFile('/tmp/pool.yml', pool),
      // Use IP addresses: the name of a stopped server does not resolve, and the lookup would block twemproxy.
      ...servers.map(
        (server) => `echo "    - $(getent hosts ${server} | cut -d' ' -f1):${port}:1 ${server}" >> /tmp/pool.yml`,
      ),
      'exec nutcracker -c /tmp/pool.yml',
    );
    return { image: 'memcached', command, ports: [port], after: servers };
  },
  ready: (address) => withSession(openSocket)(address, async (socket) => (await send(socket, 'get ready')) === 'END'),
};

const registers = { workload: 'register', workloadOptions: { staleWithinMs: 1000, keys: 20 }, settle: seconds(3) };

const staleFill = weakness('memcached/stale-fill', {
  title: 'A slow cache fill restores a value that a write has invalidated',
  section: 'Scaling Memcache at Facebook, Leases',
  symptoms: 'A key has an old value until it is written again',
  causes: 'A write and its delete come between a read of the database and the fill',
  prevention: 'Leases: a placeholder by `add`, and the fill by `cas`',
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
  symptoms: 'Old values are read after a partition has healed',
  causes: 'While it was ejected, the deletes of its keys went to another server',
  prevention: 'A fixed ring: a write fails where its delete does',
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
  clients: { register: cacheAsideClient },
  patterns: [
    staleFill,
    rehashing,
    underMixedFaults('memcached', {
      ...registers,
      invariant: 'no read is more than 1 s stale',
      target: 'n3',
      faultSeconds: 2,
    }),
  ],
});
