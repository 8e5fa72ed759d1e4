/**
 * Starts a stack to look at it. Nothing tells in advance on which ports its containers will listen, so none is published. One more
 * container passes connections on to any of them.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { mapValues, memoize } from 'es-toolkit';
import { createRecorder } from '../../core/history/history.ts';
import type { Examiner } from '../../core/model/stack/examination.ts';
import type { System, SystemContainer, Target } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { World, WorldOptions } from '../../core/model/world.ts';
import type { Secrets } from '../../core/secrets/secrets.ts';
import { assert } from '../../core/util/errors.ts';
import { baseReference } from '../../worlds/docker/images/images.ts';
import type { Port } from '../family.ts';

/** The containers of a Compose project, or those of a built-in system with its images. */
export interface Stack extends Pick<System, 'image' | 'images'> {
  readonly name: string;
  readonly containers: Readonly<Record<NodeId, SystemContainer>>;
}

export interface OpenStack extends Stack {
  readonly examiner: Examiner;
  /** A port on loopback that leads to this one. */
  reach(node: NodeId, port: number): Promise<Port>;
  close(): Promise<void>;
}

export interface StartOptions {
  createWorld(options: WorldOptions): World | Promise<World>;
  readonly secrets: Secrets;
  readonly signal: AbortSignal;
}

const relayNode = 'pitchpole-relay';
const relayPort = 7000;
/** Each connection begins with this many bytes that name its destination. */
const headerLength = 300;

const relayProgram = `
const net = require('node:net');
const { pipeline } = require('node:stream');
net.createServer({ noDelay: true }, (client) => {
  client.on('error', () => {}).on('readable', function begin() {
    const header = client.read(${headerLength});
    if (header === null) return;
    client.off('readable', begin);
    const [host, port] = header.toString().trim().split(' ');
    pipeline(client, net.connect({ host, port: Number(port) || 1, noDelay: true }), client, () => {});
  });
}).listen(${relayPort});
`;

/** Resolves when each container has been started. One that then fails is for the caller to find. */
export async function openStack(stack: Stack, { createWorld, secrets, signal }: StartOptions): Promise<OpenStack> {
  const target = targetOf(stack);
  const roles = target.roles(1);
  const recorder = createRecorder({
    pitchpole: 2,
    target: stack.name,
    world: 'docker',
    seed: 0,
    variant: {},
    nodes: [relayNode],
    concurrency: 0,
    workload: 'none',
    schedule: [],
  });
  const world = await createWorld({ target, variant: {}, roles, seed: 0, recorder, messages: false, secrets, signal });
  const connection = world.connection(0, relayNode);
  const examiner = connection.stack?.examiner;
  assert(examiner !== undefined, 'a stack is examined on containers');
  const relay = Number(connection.address(relayNode).split(':')[1]);
  const servers: Server[] = [];
  const forward = memoize(async (destination: string): Promise<Port> => {
    const server = forwarding(destination, relay).listen(0, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  });
  return {
    ...stack,
    examiner,
    reach: (node, port) => forward(`${node} ${port}`),
    async close() {
      for (const server of servers) server.close();
      await world.close();
    },
  };
}

const forwarding = (destination: string, relay: number): Server =>
  createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: '127.0.0.1', port: relay, noDelay: true });
    upstream.write(destination.padEnd(headerLength));
    // Either end learns of an error when its connection closes.
    pipeline(client, upstream, client, () => {});
  });

function targetOf({ name, containers, ...images }: Stack): Target {
  const relay: SystemContainer = {
    image: baseReference(),
    pull: 'never',
    command: ['node', '-e', relayProgram],
    ports: [relayPort],
  };
  const helpers = mapValues(containers, (container) => ({
    ...container,
    // Whether a container without a health check is ready shows at its port.
    ports: container.dockerDefaults ? [] : container.ports,
    mayFail: true,
  }));
  return {
    name,
    kind: 'system',
    worlds: ['docker'],
    roles: () => ({ [relayNode]: 'node' }),
    defaultNodes: 1,
    reference: {},
    system: { ...images, container: () => relay, helpers: () => helpers },
    clients: {},
    patterns: [],
  };
}
