/** The target `nats`: a JetStream stream with three replicas. Debian's server is older than `sync_interval`, so it is compiled. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { System } from '../../../harness/core/model/target.ts';
import { realSystem, statedLeader, weakness } from '../parts/define.ts';
import { installOf } from '../parts/library.ts';
import { allOfRole, between, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { briefly } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';
import { connect, library, streamClient } from './client.ts';

const through = briefly(connect);

const system: System = {
  image: { name: 'nats', packages: [], go: ['github.com/nats-io/nats-server/v2@v2.14.10'] },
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
  ready: (address) => through(address, async () => true),
  inspect: (address, node) =>
    through(address, async ({ manage }) => {
      const info = await manage('INFO').catch(() => undefined);
      // The stream's term is not told.
      return { leads: info?.cluster?.leader === node, term: 0 };
    }),
  assemble: (addresses) =>
    through(Object.values(addresses)[0] as string, async ({ create, publish, manage }) => {
      await create();
      await publish('assembled');
      const { leader, replicas = [] } = (await manage('INFO')).cluster ?? {};
      return replicas.filter(({ current }) => current).length === 2
        ? `${leader} acknowledged a message, and both other replicas are current`
        : undefined;
    }),
};

const lazily = { syncInterval: '2m' };

const powerFailure = weakness('nats/power-failure', {
  title: 'Acknowledged by a quorum, and on no disk',
  section: 'NATS: Configuration, JetStream, `sync_interval`',
  symptoms: 'Acknowledged messages are gone after a power failure',
  causes: 'By default files are synced every two minutes',
  prevention: '`sync_interval: always`',
  scenario: {
    ...lightLoad,
    workload: 'deliveries',
    duration: seconds(4),
    faults: [between(3, 4, 'power', { target: 'all' })],
  },
  expect: ['lost-write'],
  flaws: { 'default-sync': { about: 'the default `sync_interval`', switches: lazily } },
  controls: {
    'one-node': {
      about: 'the default, and one node loses its power',
      settings: lazily,
      faults: [between(3, 4, 'power', { spare: 'primary' })],
    },
    'leader-killed': {
      about: 'the default, and the leader is killed',
      settings: lazily,
      faults: [between(3, 4, 'kill', { target: 'primary' })],
    },
  },
});

export const nats = defineTarget({
  ...realSystem,
  name: 'nats',
  install: installOf(library),
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { syncInterval: 'always' },
  system,
  clients: { deliveries: streamClient },
  leads: statedLeader,
  patterns: [
    powerFailure,
    underMixedFaults('nats', {
      promise: 'the stream keeps what it acknowledged, once',
      workload: 'deliveries',
      rate: 20,
      target: 'primary',
      lasts: 7,
    }),
  ],
});
