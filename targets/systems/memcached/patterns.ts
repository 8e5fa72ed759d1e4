/** The target `memcached`: servers behind twemproxy, which spreads keys over them by consistent hashing, and a database beside them. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { System } from '../../../harness/core/model/target.ts';
import { backend, backendImage } from '../parts/backend.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { between, isolating, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { briefly } from '../parts/session-client.ts';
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
      // By address: the name of a server that is down does not resolve, and twemproxy would block on it.
      ...servers.map(
        (server) => `echo "    - $(getent hosts ${server} | cut -d' ' -f1):${port}:1 ${server}" >> /tmp/pool.yml`,
      ),
      'exec nutcracker -c /tmp/pool.yml',
    );
    return { image: 'memcached', command, ports: [port], after: servers };
  },
  ready: (address) => briefly(openSocket)(address, async (socket) => (await send(socket, 'get ready')) === 'END'),
};

const registers = { workload: 'register', workloadOptions: { staleWithinMs: 1000, keys: 20 }, settle: seconds(3) };

const staleFill = weakness('memcached/stale-fill', {
  title: 'A slow fill puts back what a write has just deleted',
  section: 'Scaling Memcache at Facebook, Leases',
  symptoms: 'A key has an old value until it is written again',
  causes: 'A write and its delete come between a read of the database and the fill',
  prevention: 'Leases: a placeholder by `add`, and the fill by `cas`',
  // Keys are soon left alone, so that what is stale stays so.
  scenario: {
    ...lightLoad,
    ...registers,
    workloadOptions: { staleWithinMs: 1000, keys: 1, operationsPerKey: 3 },
    rate: 200,
  },
  expect: ['too-stale'],
  flaws: {
    'plain-set': { about: 'the cache is filled by `set`, up to 10 ms after the read', switches: { leases: false } },
  },
});

const rehashing = weakness('memcached/rehashing', {
  title: 'A server comes back to the ring with old values',
  section: 'twemproxy: Configuration, `auto_eject_hosts`',
  symptoms: 'Old values are read after a partition has healed',
  causes: 'While it was ejected, the deletes of its keys went to another server',
  prevention: 'A fixed ring: a write fails where its delete does',
  scenario: { ...lightLoad, ...registers, rate: 80, faults: [between(2, 5, 'partition', isolating('n3'))] },
  expect: ['too-stale'],
  flaws: {
    'auto-eject': { about: 'a server that does not answer is taken out of the ring', switches: { ejectsHosts: true } },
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
    underMixedFaults('memcached', { ...registers, promise: 'no read is staler than a second', target: 'n3', lasts: 2 }),
  ],
});
