/**
 * The `mosquitto` target: clients publish to a broker with QoS 1, and a subscriber on another node records the messages
 * it receives. Faults target the subscriber.
 */

import type { System } from '#harness/core/model/target';
import { defineTarget } from '../../catalogue/define.ts';
import { clientsOf } from '../parts/actions.ts';
import { backend } from '../parts/backend.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { request } from '../parts/http.ts';
import { installOf, load, withTimeout } from '../parts/library.ts';
import { between, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { withSession } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';

const library = 'mqtt';
const [broker, subscriber] = ['n1', 'n2'];
const topic = 'numbers';
const timeoutMs = 2000;

async function connect(address: string) {
  // With reconnects disabled, the library never resends a message.
  const client = await load<typeof import('mqtt')>(library).connectAsync(
    `mqtt://${address}`,
    { reconnectPeriod: 0, connectTimeout: timeoutMs },
    false,
  );
  client.on('error', () => {});
  return {
    publish: (value: unknown) => withTimeout(client.publishAsync(topic, JSON.stringify(value), { qos: 1 }), timeoutMs),
    isOpen: () => client.connected,
    end: () => void client.end(true),
  };
}

/**
 * Publishes a marker and returns the delivered numbers. Rejects until this marker or an earlier copy has arrived, so
 * that pending messages are not mistaken for lost ones.
 */
async function arrivedBefore(marker: string, { publish }: Awaited<ReturnType<typeof connect>>, address: string) {
  await publish(marker);
  const arrived = await request<readonly unknown[]>(address, '/effects');
  if (!arrived.includes(marker)) throw new Error('the subscriber has not caught up yet');
  return arrived.filter((value) => typeof value === 'number');
}

/** Uses Paho because it acknowledges a message after the handler has run, so a kill cannot lose the message. */
const subscriberSource = `
import os, sys
from paho.mqtt.client import Client
client = Client(sys.argv[1], clean_session=sys.argv[2] == 'true')
client.on_connect = lambda *_: client.subscribe('${topic}', 1)
client.on_message = lambda _, __, message: os.write(1, message.payload + os.linesep.encode())
client.connect_async('${broker}')
client.loop_forever(retry_first_connection=True)`;

const system: System = {
  image: { name: 'mosquitto', packages: ['mosquitto', 'python3-paho-mqtt'] },
  container(node, _, { cleanSession }) {
    if (node === broker) {
      const config = writeFile(
        '/tmp/mosquitto.conf',
        'listener 1883\nallow_anonymous true\nuser nobody\nmax_queued_messages 0',
      );
      return { image: 'mosquitto', command: script(config, 'exec mosquitto -c /tmp/mosquitto.conf'), ports: [1883] };
    }
    // The backend serves the contents of `/data/effects`.
    const start = script(
      writeFile('/tmp/subscriber.py', subscriberSource),
      `python3 /tmp/subscriber.py ${node} ${cleanSession} >> /data/effects &`,
      'exec "$0" "$@"',
    );
    return { ...backend, image: 'mosquitto', entrypoint: start, after: [broker] };
  },
  ready: (address) => withSession(connect)(address, async () => true),
  async assemble(addresses) {
    await withSession(connect)(addresses[broker] as string, (session) =>
      arrivedBefore('first', session, addresses[subscriber] as string),
    );
    return 'a message reached the subscriber';
  },
};

const messages = { workload: 'deliveries', workloadOptions: { atLeastOnce: true } };

const cleanSession = weakness('mosquitto/clean-session', {
  title: 'Messages are dropped while a subscriber is disconnected',
  section: 'MQTT 3.1.1: Clean Session',
  symptoms: 'Messages that the broker acknowledged with QoS 1 never reach a subscriber that was briefly offline.',
  causes:
    'The subscriber uses a clean session, so its subscriptions end with the connection and the broker queues nothing for it.',
  detection:
    'Check the session-present flag when the subscriber reconnects, and look for gaps in message sequence numbers.',
  prevention: 'Connect with a fixed client ID and a persistent session, and subscribe with QoS 1 or higher.',
  scenario: { ...lightLoad, ...messages, faults: [between(1, 3, 'kill', { target: subscriber })] },
  expect: ['lost-write'],
  flaws: {
    clean: {
      about: 'the subscriber uses a clean session (the default in most clients)',
      switches: { cleanSession: true },
    },
  },
});

export const mosquitto = defineTarget({
  ...realSystem,
  name: 'mosquitto',
  install: installOf(library),
  roles: rolesInOrder('broker', 'subscriber'),
  clientRole: 'broker',
  defaultNodes: 2,
  reference: { cleanSession: false },
  system,
  clients: {
    deliveries: clientsOf(connect)({
      add: ({ publish }, { input }) => publish(input),
      read: (session, { cluster }) => arrivedBefore('last', session, cluster.address(subscriber)),
    }),
  },
  patterns: [
    cleanSession,
    underMixedFaults('mosquitto', {
      ...messages,
      invariant: 'a persistent session receives every message',
      detection: 'Number the messages, and look for gaps at the subscriber after it reconnects.',
      prevention:
        'Use QoS 1 and a persistent session, acknowledge after handling, and let the broker queue enough messages for an outage.',
      target: subscriber,
      faultSeconds: 2,
    }),
  ],
});
