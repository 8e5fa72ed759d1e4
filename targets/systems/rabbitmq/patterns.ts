/** The `rabbitmq` target: one mirrored or quorum queue across all nodes. It is declared on `n1`, its initial leader. */

import { seconds } from '#harness/core/model/define';
import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { killAll } from '../parts/crashes.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { withTimeout } from '../parts/library.ts';
import { allOfRole, between, isolating, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { withSession } from '../parts/session-client.ts';
import { optionLines, script, writeFile } from '../parts/shell.ts';
import { connect, queue, queueClient, user } from './client.ts';

const withConnection = withSession(connect);

const definitions = {
  vhosts: [{ name: '/' }],
  users: [{ name: user, password: user, tags: '' }],
  permissions: [{ user, vhost: '/', configure: '.*', write: '.*', read: '.*' }],
  policies: [
    {
      vhost: '/',
      name: 'mirrored',
      pattern: queue,
      'apply-to': 'queues',
      definition: { 'ha-mode': 'all', 'ha-sync-mode': 'automatic' },
    },
  ],
};

const system: System = {
  isHeavy: true,
  image: { name: 'rabbitmq', packages: ['rabbitmq-server'] },
  container(node, [first = ''], { partitionHandling }) {
    const joining = {
      'cluster_formation.peer_discovery_backend': 'classic_config',
      'cluster_formation.classic_config.nodes.1': `rabbit@${first}`,
      'cluster_formation.classic_config.nodes.2': `rabbit@${node}`,
    };
    const options = {
      cluster_partition_handling: partitionHandling,
      ...(node === first ? { load_definitions: '/tmp/definitions.json' } : joining),
    };
    return {
      image: 'rabbitmq',
      command: script(
        writeFile('/tmp/rabbitmq.conf', optionLines(options, ' = ')),
        writeFile('/tmp/definitions.json', JSON.stringify(definitions)),
        'exec /usr/lib/rabbitmq/bin/rabbitmq-server',
      ),
      environment: {
        RABBITMQ_CONFIG_FILE: '/tmp/rabbitmq.conf',
        RABBITMQ_MNESIA_BASE: '/data/rabbitmq',
        RABBITMQ_LOGS: '-',
        // Disable busy waiting, and detect a failed node within seconds instead of a minute.
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS:
          '+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel net_ticktime 4 -setcookie pitchpole',
      },
      // The Erlang ports open long before the broker's.
      ports: [5672, 4369, 25672],
      after: node === first ? [] : [first],
    };
  },
  ready: (address) => withConnection(address, async () => true),
  async assemble(addresses, { queueType }) {
    const all = Object.values(addresses);
    const options = { durable: true, arguments: { 'x-queue-type': queueType } };
    await withConnection(all[0] as string, ({ channel }) => withTimeout(channel.assertQueue(queue, options), 8000));
    for (const address of all) await withConnection(address, ({ publish }) => publish('assembled'));
    return `a ${queueType} queue declared on one node confirmed a message through every node`;
  },
};

const messages = { workload: 'deliveries', workloadOptions: { atLeastOnce: true }, rate: 20, observeEvery: seconds(5) };

const splitBrain = weakness('rabbitmq/split-brain', {
  title: 'Both sides of a partition confirm messages',
  section: 'RabbitMQ: Clustering and Network Partitions',
  symptoms: 'Messages that RabbitMQ confirmed during a network partition are missing after it heals.',
  causes:
    'A classic mirrored queue gets a leader on each side. `autoheal` then restarts the losing side and discards its messages.',
  detection: 'Check `rabbitmqctl cluster_status` for partitions, and reconcile confirmed messages with consumed ones.',
  prevention:
    'Use quorum queues, which confirm a message only after a majority has it. `pause_minority` shortens the window for mirrored queues but does not close it.',
  scenario: {
    ...lightLoad,
    ...messages,
    duration: seconds(17),
    settle: seconds(10),
    faults: [between(1, 17, 'partition', isolating('n1'))],
  },
  expect: ['lost-write'],
  flaws: { mirrored: { about: 'a classic mirrored queue, with `autoheal`', switches: { queueType: 'classic' } } },
});

export const rabbitmq = defineTarget({
  ...realSystem,
  name: 'rabbitmq',
  roles: allOfRole('broker'),
  defaultNodes: 3,
  reference: { queueType: 'quorum', partitionHandling: 'autoheal' },
  system,
  clients: { deliveries: queueClient },
  patterns: [
    splitBrain,
    underMixedFaults('rabbitmq', {
      ...messages,
      invariant: 'a quorum queue keeps every confirmed message',
      detection: 'Drain the queue after the faults, and compare its messages with the publisher confirms.',
      prevention: 'Use quorum queues with publisher confirms, and make consumers tolerate redelivery.',
      target: 'n1',
      faultSeconds: 6,
      controls: [killAll({ ...messages, times: 2 })],
    }),
  ],
});
