/**
 * The `serf` target: gossip-based membership. `add` sets a tag on one member, and `read` returns the tags of all
 * members that a node considers alive. The sets therefore converge only if every member rejoins and its tags propagate.
 */

import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { httpClient, request, servicePort } from '../parts/http.ts';
import { allOfRole, between, isolating, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { script, untilResolved, writeFile } from '../parts/shell.ts';

/** Exposes Serf's CLI over HTTP. It handles one request at a time, because a tag update rewrites all tags. */
const gateway = `
const { spawnSync } = require('node:child_process');
require('node:http').createServer((request, response) => {
  const tag = request.url.split('/')[2];
  const { status, stdout } = spawnSync('serf', tag ? ['tags', '-set', tag + '='] : ['members', '-status=alive', '-format=json']);
  response.statusCode = status === 0 ? 200 : 500;
  response.end(tag && status === 0 ? 'null' : stdout);
}).listen(${servicePort});`;

const aliveAt = async (address: string) =>
  (await request<{ members: readonly { tags: object }[] }>(address, '/members')).members;

const system: System = {
  image: {
    name: 'serf',
    packages: ['serf'],
    atVersion: (version) => ({
      packages: [],
      go: [`github.com/hashicorp/serf/cmd/serf@v${version}`],
      prepare: 'ln -s /opt/serf/go/serf /usr/local/bin',
    }),
  },
  container(node, nodes, { reconnectTimeout }) {
    const config = {
      profile: 'local',
      tags_file: '/data/tags',
      retry_join: nodes.filter((other) => other !== node),
      retry_interval: '1s',
      reconnect_interval: '1s',
      reconnect_timeout: reconnectTimeout,
      broadcast_timeout: '1s',
    };
    return {
      image: 'serf',
      command: script(
        `[ -f /tmp/serf.json ] || ${untilResolved(nodes)}`,
        writeFile('/tmp/serf.json', JSON.stringify(config)),
        writeFile('/tmp/gateway.cjs', gateway),
        'node /tmp/gateway.cjs &',
        'exec serf agent -config-file /tmp/serf.json -bind "$(hostname -i)"',
      ),
      ports: [servicePort, 7946, 7373],
    };
  },
  ready: async (address) => (await aliveAt(address)).length > 0,
  async assemble(addresses) {
    const views = await Promise.all(Object.values(addresses).map(aliveAt));
    return views.every(({ length }) => length === views.length)
      ? `every node sees all ${views.length} members as alive`
      : undefined;
  },
};

/** The rate is low, because all tags of a member must fit into 512 bytes. */
const tags = {
  workload: 'g-set',
  workloadOptions: { convergeWithinMs: 20_000 },
  concurrency: 3,
  rate: 3,
  observeEvery: seconds(5),
};

const forgotten = weakness('serf/forgotten-member', {
  title: 'The cluster stays split after a partition heals',
  section: 'Serf: Agent Configuration, `reconnect_timeout`',
  symptoms: 'After a long partition heals, the Serf cluster remains split into two groups.',
  causes:
    "The partition outlasted `reconnect_timeout`, so each side removed the other's members and stopped trying to reach them.",
  detection: 'Compare the output of `serf members` on several nodes with the expected member list.',
  prevention: 'Keep `reconnect_timeout` longer than any expected partition.',
  resolution: 'Run `serf join` on one side with the address of a member of the other.',
  // Serf reaps failed members every 15 s.
  scenario: {
    ...lightLoad,
    ...tags,
    duration: seconds(32),
    faults: [between(1, 32, 'partition', isolating('random'))],
  },
  expect: ['not-converged'],
  flaws: { 'short-timeout': { about: '`reconnect_timeout` is 1 s', switches: { reconnectTimeout: '1s' } } },
});

export const serf = defineTarget({
  ...realSystem,
  name: 'serf',
  roles: allOfRole('member'),
  defaultNodes: 3,
  reference: { reconnectTimeout: '24h' },
  system,
  clients: {
    'g-set': httpClient({
      add: ({ address }, { input }) => request(address, `/tag/${input}`),
      read: async ({ address }) => (await aliveAt(address)).flatMap((member) => Object.keys(member.tags).map(Number)),
    }),
  },
  patterns: [
    forgotten,
    underMixedFaults('serf', {
      ...tags,
      invariant: 'every node eventually knows every member and its tags',
      detection: 'Compare the live members and their tags on every node once gossip has had time to spread.',
      prevention:
        'Keep `reconnect_timeout` longer than any partition, persist tags, and let a restarted agent retry joining.',
      target: 'random',
      faultSeconds: 5,
    }),
  ],
});
