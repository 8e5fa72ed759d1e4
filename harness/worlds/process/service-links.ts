/**
 * The network between nodes and services. Its random delays leave room for races between two requests of a node.
 *
 * As in Maelstrom, partitions between nodes do not affect it. Only faults that target services do.
 */

import type { Json, JsonObject, NodeId } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { DelayOptions } from '../sim/network/delay.ts';
import { createNetwork, type Packet, type SimNetwork } from '../sim/network/network.ts';
import { type NetworkOptions, networkDefaults } from '../sim/options.ts';
import type { Scheduler } from '../sim/scheduler.ts';
import type { Machine } from './machine.ts';
import { type Envelope, isClient } from './message.ts';
import { createServices, serviceNames } from './services.ts';

export interface ServiceLinks {
  /** Sends a request to a service. The response goes to the node, or to the client if the node forwarded its request. */
  request(from: Machine, envelope: Envelope): void;
  /** Its endpoints are the nodes, followed by the services. */
  readonly network: SimNetwork;
}

/** The one-way delay. 10% of messages are slow, and about 2% slow enough for other nodes to act in between. */
const delay: DelayOptions = {
  median: [1_000_000, 4_000_000],
  spread: 0.7,
  tailChance: 0.1,
  tailShape: 0.5,
  max: 250_000_000,
};

interface ServicePacket extends Packet {
  /** The `src` of the request. */
  readonly requester: string;
}

export function createServiceLinks(options: {
  readonly nodes: readonly NodeId[];
  readonly machine: (index: number) => Machine | undefined;
  readonly scheduler: Pick<Scheduler, 'now' | 'at'>;
  readonly random: Random;
  readonly network?: Partial<NetworkOptions> | undefined;
  toClient(client: string, body: JsonObject): void;
  /** Returns a unique message ID. */
  nextId(): number;
  /** Records that a message was delivered or, with a reason, lost. */
  record(packet: Packet, lost?: string): void;
}): ServiceLinks {
  const { nodes, machine, scheduler, random, toClient, nextId, record } = options;
  const services = createServices(random);
  const send = (from: number, to: number, incarnation: number, body: Json, requester: string): void => {
    const packet: ServicePacket = {
      id: nextId(),
      from,
      to,
      incarnation,
      body,
      checksum: 0,
      sentAt: scheduler.now,
      requester,
    };
    network.send(packet);
  };

  const serve = ({ from, to, incarnation, body, requester }: ServicePacket): void => {
    const service = services.get(serviceNames[to - nodes.length] as string);
    if (service === undefined) return;
    const request = body as JsonObject;
    const response = service.handle(requester, request);
    const reply = request.msg_id === undefined ? response : { ...response, in_reply_to: request.msg_id };
    send(to, from, incarnation, reply, requester);
  };

  const network = createNetwork(
    nodes.length + serviceNames.length,
    scheduler,
    random.split('network'),
    { ...networkDefaults, delay, reordering: false, ...options.network },
    {
      arrive(packet) {
        if (packet.to >= nodes.length) {
          record(packet);
          serve(packet as ServicePacket);
          return;
        }
        const { requester } = packet as ServicePacket;
        if (isClient(requester)) {
          record(packet);
          toClient(requester, packet.body as JsonObject);
          return;
        }
        const to = machine(packet.to);
        const isSameProcess = to !== undefined && to.incarnation() === packet.incarnation;
        const from = serviceNames[packet.from - nodes.length] as string;
        record(packet, isSameProcess && to.deliver(from, packet.body as JsonObject) ? undefined : 'down');
      },
      lose: record,
    },
  );
  return {
    network,
    request: (from, { src, dest, body }) =>
      send(from.index, nodes.length + serviceNames.indexOf(dest), from.incarnation(), body, src),
  };
}
