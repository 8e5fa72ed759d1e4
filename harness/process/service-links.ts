/**
 * The way between nodes and services: a network of its own, in which answers take a drawn time, so that there is time for a
 * race between two requests of one node.
 *
 * A partition of the nodes does not reach it, as in Maelstrom. Only faults that are aimed at services do.
 */

import type { Json, JsonObject, NodeId } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';
import type { DelayOptions } from '../sim/network/delay.ts';
import { createNetwork, type Packet, type SimNetwork } from '../sim/network/network.ts';
import { type NetworkOptions, networkDefaults } from '../sim/options.ts';
import type { Scheduler } from '../sim/scheduler.ts';
import type { Machine } from './machine.ts';
import { isClient, type Letter } from './message.ts';
import { createServices, serviceNames } from './services.ts';

export interface ServiceLinks {
  /** Carries a node's request to a service, and the answer back: to the client, where it is a client's that is handed on. */
  ask(from: Machine, request: Letter): void;
  /** Its places are those of the nodes, and after them those of the services. */
  readonly network: SimNetwork;
}

/** Each way. Of a hundred messages ten are late, and two by so much that others can act meanwhile. */
const delay: DelayOptions = {
  median: [1_000_000, 4_000_000],
  spread: 0.7,
  tailChance: 0.1,
  tailShape: 0.5,
  max: 250_000_000,
};

interface Sent extends Packet {
  /** Who is named as the one that asks. */
  readonly asker: string;
}

export function createServiceLinks(options: {
  readonly nodes: readonly NodeId[];
  readonly machine: (index: number) => Machine | undefined;
  readonly scheduler: Pick<Scheduler, 'now' | 'at'>;
  readonly random: Random;
  readonly network?: Partial<NetworkOptions> | undefined;
  toClient(client: string, body: JsonObject): void;
  /** A number for each message, none twice. */
  nextId(): number;
  /** What became of a message. */
  fate(packet: Packet, lost?: string): void;
}): ServiceLinks {
  const { nodes, machine, scheduler, random, toClient, nextId, fate } = options;
  const services = createServices(random);
  const send = (from: number, to: number, incarnation: number, body: Json, asker: string): void => {
    const sent: Sent = { id: nextId(), from, to, incarnation, body, checksum: 0, sentAt: scheduler.now, asker };
    network.send(sent);
  };

  const serve = ({ from, to, incarnation, body, asker }: Sent): void => {
    const service = services.get(serviceNames[to - nodes.length] as string);
    if (service === undefined) return;
    const request = body as JsonObject;
    const answer = service.handle(asker, request);
    const said = request.msg_id === undefined ? answer : { ...answer, in_reply_to: request.msg_id };
    send(to, from, incarnation, said, asker);
  };

  const network = createNetwork(
    nodes.length + serviceNames.length,
    scheduler,
    random.split('network'),
    { ...networkDefaults, delay, reordering: false, ...options.network },
    {
      arrive(packet) {
        if (packet.to >= nodes.length) {
          fate(packet);
          serve(packet as Sent);
          return;
        }
        const { asker } = packet as Sent;
        if (isClient(asker)) {
          fate(packet);
          toClient(asker, packet.body as JsonObject);
          return;
        }
        const to = machine(packet.to);
        const there = to !== undefined && to.incarnation() === packet.incarnation;
        const from = serviceNames[packet.from - nodes.length] as string;
        fate(packet, there && to.deliver(from, packet.body as JsonObject) ? undefined : 'down');
      },
      lose: fate,
    },
  );
  return {
    network,
    ask: (from, { src, dest, body }) =>
      send(from.index, nodes.length + serviceNames.indexOf(dest), from.incarnation(), body, src),
  };
}
