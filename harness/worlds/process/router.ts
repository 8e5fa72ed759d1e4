/** Routes each message that a node prints: to another node over the simulated network, to a service, or to a client. */

import type { JsonObject, Message, Nanos, NodeId } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { createNetwork, type Packet, type SimNetwork } from '../sim/network/network.ts';
import { type NetworkOptions, networkDefaults } from '../sim/options.ts';
import { createLeaderDetector } from './leader-detection.ts';
import type { Machine } from './machine.ts';
import { type Envelope, isClient, isObject, refuseTextId } from './message.ts';
import { createServiceLinks } from './service-links.ts';
import { serviceNames } from './services.ts';
import type { TimerQueue } from './timer-queue.ts';

export interface Router {
  route(from: Machine, envelope: Envelope): void;
  /** The network between nodes. */
  readonly network: SimNetwork;
  /** The network between nodes and services. */
  readonly services: SimNetwork;
  /** The number of messages that the node has exchanged with other nodes. */
  traffic(node: NodeId): { readonly sent: number; readonly received: number };
  /** The leader according to the traffic since the given time on the timer queue's clock. */
  leader(since?: Nanos, except?: NodeId): NodeId | undefined;
}

export interface RouterOptions {
  readonly ids: readonly NodeId[];
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly timers: TimerQueue;
  readonly random: Random;
  readonly network: Partial<NetworkOptions> | undefined;
  /** Draws the one-way delay between a node and the harness. */
  localDelay(): Nanos;
  /** Converts a time on the timer queue's clock to the time of the history. */
  runTime(time: Nanos): Nanos;
  toClient(client: string, body: JsonObject): void;
  /** Absent if messages are not recorded. */
  readonly record: ((message: Message) => void) | undefined;
}

/** A packet that also carries the message as its sender wrote it. */
interface NodePacket extends Packet {
  readonly envelope: Envelope;
}

export function createRouter(options: RouterOptions): Router {
  const { ids, machines, timers, random, runTime, toClient } = options;
  const endpoints = [...ids, ...serviceNames];
  const counters = ids.map(() => ({ sent: 0, received: 0 }));
  const countersOf = (index: number) => counters[index] ?? { sent: 0, received: 0 };
  const machineAt = (index: number): Machine | undefined => machines.get(ids[index] as NodeId);
  const leaderDetector = createLeaderDetector(ids.length);
  let packets = 0;

  const record = ({ id, from, to, body, sentAt }: Packet, lost?: string): void => {
    const type = isObject(body) ? (body as JsonObject).type : undefined;
    options.record?.({
      id,
      from: endpoints[from] as NodeId,
      to: endpoints[to] as NodeId,
      kind: typeof type === 'string' ? type : '',
      sentAt: runTime(sentAt),
      ...(lost === undefined ? { receivedAt: runTime(timers.now) } : { lost }),
    });
  };
  // Immediate actions run before overdue ones, so that messages released from a held link are not overtaken by later ones.
  // The caller's own reading of the clock decides. After a stall, a new one would make a delayed message immediate too.
  let lastReading = 0;
  const scheduler = {
    get now() {
      lastReading = timers.now;
      return lastReading;
    },
    at: <T>(time: Nanos, action: (subject: T) => void, subject: T): void =>
      timers.at(time <= lastReading ? 0 : time, action, subject),
  };
  const arrive = (packet: Packet): void => {
    const machine = machineAt(packet.to);
    const { envelope } = packet as NodePacket;
    // The original text does not apply if a fault has corrupted the body.
    const text = packet.body === envelope.body ? envelope.text : undefined;
    const isSameProcess = machine?.incarnation() === packet.incarnation;
    if (!isSameProcess || !machine.deliver(envelope.src, packet.body as JsonObject, text)) {
      record(packet, 'down');
      return;
    }
    countersOf(packet.to).received++;
    leaderDetector.delivered(packet.from, packet.to, timers.now);
    record(packet);
  };
  const networkOptions = { ...networkDefaults, reordering: false, ...options.network };
  const network = createNetwork(ids.length, scheduler, random.split('network'), networkOptions, {
    arrive,
    lose: record,
  });
  const services = createServiceLinks({
    nodes: ids,
    scheduler,
    random: random.split('services'),
    network: options.network,
    machine: machineAt,
    nextId: () => packets++,
    toClient,
    record,
  });

  const replyNodeNotFound = (to: Machine, { dest, body }: Envelope): void => {
    const incarnation = to.incarnation();
    const error = { type: 'error', code: 1, text: `there is no node ${dest}`, in_reply_to: body.msg_id ?? null };
    const deliver = (): void => {
      if (to.incarnation() === incarnation) to.deliver(dest, error);
    };
    timers.at(timers.now + options.localDelay(), deliver, undefined);
  };

  return {
    network,
    services: services.network,
    traffic: (node) => countersOf(ids.indexOf(node)),
    leader: (since, except = '') => ids[leaderDetector.leader(timers.now, since, ids.indexOf(except)) ?? -1],
    route(from, envelope) {
      const { dest, body } = envelope;
      const to = machines.get(dest);
      if (to !== undefined) {
        countersOf(from.index).sent++;
        const ends = { from: from.index, to: to.index, incarnation: to.incarnation() };
        const packet: NodePacket = { id: packets++, ...ends, body, checksum: 0, sentAt: timers.now, envelope };
        network.send(packet);
      } else if (serviceNames.includes(dest)) {
        services.request(from, envelope);
      } else if (isClient(dest)) {
        refuseTextId(from.id, body);
        toClient(dest, body);
      } else if (body.msg_id !== undefined && body.in_reply_to === undefined) {
        replyNodeNotFound(from, envelope);
      }
    },
  };
}
