/**
 * The `nats` target: a JetStream stream with three replicas. The server is compiled, because Debian's predates
 * `sync_interval`.
 */

import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { realSystem, reportedLeader, weakness } from '../parts/define.ts';
import { allOfRole, between, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { withSession } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';
import { connect, streamClient } from './client.ts';

const withConnection = withSession(connect);

const system: System = {
  image: {
    name: 'nats',
    packages: [],
    go: ['github.com/nats-io/nats-server/v2@v2.14.10'],
    official: {
      repositories: ['nats'],
      program: '/nats-server',
      prepare: 'install -D /nats-server /opt/nats/go/nats-server',
    },
  },
  container(node, nodes, { syncInterval }) {
    const config = {
      server_name: node,
      jetstream: { store_dir: '/data', sync_interval: syncInterval },
      cluster: { name: 'cluster', port: 6222, routes: nodes.map((other) => `nats://${other}:6222`) },
    };
    const command = script(
      writeFile('/tmp/nats.conf', JSON.stringify(config, null, 2)),
      'exec /opt/nats/go/nats-server -c /tmp/nats.conf',
    );
    return { image: 'nats', command, ports: [4222] };
  },
  ready: (address) => withConnection(address, async () => true),
  inspect: (address, node) =>
    withConnection(address, async ({ describe }) => {
      const info = await describe().catch(() => undefined);
      // The stream info does not include the Raft term.
      return { leads: info?.cluster?.leader === node, term: 0 };
    }),
  assemble: (addresses) =>
    withConnection(Object.values(addresses)[0] as string, async ({ create, publish, describe }) => {
      await create();
      await publish('assembled');
      const { leader, replicas = [] } = (await describe()).cluster ?? {};
      return replicas.filter(({ current }) => current).length === 2
        ? `${leader} acknowledged a message, and both other replicas are current`
        : undefined;
    }),
};

const defaultSync = { syncInterval: '2m' };

const powerFailure = weakness('nats/power-failure', {
  title: 'Messages acknowledged by a quorum are lost in a power failure',
  section: 'NATS: Configuration, JetStream, `sync_interval`',
  symptoms: 'Acknowledged JetStream messages are missing after all servers lose power at once.',
  causes:
    'By default, JetStream relies on replication and syncs its files every two minutes, so recent messages may be on no disk.',
  detection:
    "After the outage, compare the stream's last sequence number with the highest one that publishers saw acknowledged.",
  prevention:
    'Set `sync_interval: always` and accept slower writes, or place replicas where they do not lose power together.',
  scenario: {
    ...lightLoad,
    workload: 'deliveries',
    duration: seconds(4),
    faults: [between(3, 4, 'power', { target: 'all' })],
  },
  expect: ['lost-write'],
  flaws: { 'default-sync': { about: 'the default `sync_interval`', switches: defaultSync } },
  controls: {
    'one-node': {
      about: 'the default `sync_interval`, and one node loses power',
      settings: defaultSync,
      faults: [between(3, 4, 'power', { spare: 'primary' })],
    },
    'leader-killed': {
      about: 'the default `sync_interval`, and the leader is killed',
      settings: defaultSync,
      faults: [between(3, 4, 'kill', { target: 'primary' })],
    },
  },
});

export const nats = defineTarget({
  ...realSystem,
  name: 'nats',
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { syncInterval: 'always' },
  system,
  clients: { deliveries: streamClient },
  leads: reportedLeader,
  patterns: [
    powerFailure,
    underMixedFaults('nats', {
      invariant: 'the stream has every acknowledged message exactly once',
      detection: 'Read the stream after each leader change, and compare it with the acknowledged publishes.',
      prevention: 'Use three replicas, wait for each publish acknowledgement, and treat a timeout as possibly stored.',
      workload: 'deliveries',
      rate: 20,
      target: 'primary',
      faultSeconds: 7,
      controls: [killAll({ workload: 'deliveries', times: 6, rate: 50 })],
    }),
  ],
});
