/**
 * The target `mosquitto`: clients publish at a broker with QoS 1, and a subscriber at another node, which the faults hit, writes down
 * what it gets.
 */
import { defineTarget } from '../../../harness/core/model/define.ts';
import type { System } from '../../../harness/core/model/target.ts';
import { clientsOf } from '../parts/actions.ts';
import { backend } from '../parts/backend.ts';
import { realSystem, weakness } from '../parts/define.ts';
import { request } from '../parts/http.ts';
import { installOf, inTime, load } from '../parts/library.ts';
import { between, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { briefly } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';

const library = 'mqtt';
const [broker, subscriber] = ['n1', 'n2'];
const topic = 'numbers';
const timeoutMs = 2000;

async function connect(address: string) {
  // Without new connections nothing is sent again.
  const client = await load<typeof import('mqtt')>(library).connectAsync(
    `mqtt://${address}`,
    { reconnectPeriod: 0, connectTimeout: timeoutMs },
    false,
  );
  client.on('error', () => {});
  return {
    publish: (value: unknown) => inTime(client.publishAsync(topic, JSON.stringify(value), { qos: 1 }), timeoutMs),
    isOpen: () => client.connected,
    end: () => void client.end(true),
  };
}

/** Rejects until such a mark has arrived, of this call or of an earlier one: what still waits its turn is not lost. */
async function arrivedBefore(mark: string, { publish }: Awaited<ReturnType<typeof connect>>, address: string) {
  await publish(mark);
  const arrived = await request<readonly unknown[]>(address, '/effects');
  if (!arrived.includes(mark)) throw new Error('the subscriber has not come to the end yet');
  return arrived.filter((value) => typeof value === 'number');
}

/** Paho acknowledges a message after its handler; `mosquitto_sub` does so before, and a kill in between would lose it. */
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
    // The back-end tells what is in that file.
    const start = script(
      writeFile('/tmp/subscriber.py', subscriberSource),
      `python3 /tmp/subscriber.py ${node} ${cleanSession} >> /data/effects &`,
      'exec "$0" "$@"',
    );
    return { ...backend, image: 'mosquitto', entrypoint: start, after: [broker] };
  },
  ready: (address) => briefly(connect)(address, async () => true),
  async assemble(addresses) {
    await briefly(connect)(addresses[broker] as string, (session) =>
      arrivedBefore('first', session, addresses[subscriber] as string),
    );
    return 'a message came to the subscriber';
  },
};

const messages = { workload: 'deliveries', workloadOptions: { atLeastOnce: true } };

const cleanSession = weakness('mosquitto/clean-session', {
  title: 'Nothing is kept for a subscriber that is away',
  section: 'MQTT 3.1.1: Clean Session',
  symptoms: 'Messages that were acknowledged with QoS 1 never arrive',
  causes: 'A clean session ends with its connection, and its subscriptions with it',
  prevention: 'A persistent session',
  scenario: { ...lightLoad, ...messages, faults: [between(1, 3, 'kill', { target: subscriber })] },
  expect: ['lost-write'],
  flaws: {
    clean: {
      about: 'the subscriber has a clean session, the default of most clients',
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
      promise: 'a persistent session gets every message',
      target: subscriber,
      lasts: 2,
    }),
  ],
});
