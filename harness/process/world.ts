/**
 * The world of processes: any program that speaks the Maelstrom protocol, each node a process of its own, with the
 * simulator's network between them and real time around them.
 *
 * What the seed draws (faults, delays, losses) is the same each time, but the processes are real and do as
 * they like. A run can be repeated here, not replayed.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Json, JsonObject, Nanos, NodeId } from '../core/model/types.ts';
import type { World, WorldOptions } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import { createRandom } from '../core/util/random.ts';
import { createDelay } from '../sim/network/delay.ts';
import { createNetwork, type Packet } from '../sim/network/network.ts';
import { type NetworkOptions, networkDefaults } from '../sim/options.ts';
import { createCluster } from './cluster.ts';
import { createHub } from './leader-detection.ts';
import { createMachine, type Machine } from './machine.ts';
import { isClient, isObject, type Letter, refuseTextId } from './message.ts';
import { createPost } from './rpc.ts';
import { createServiceLinks } from './service-links.ts';
import { serviceNames } from './services.ts';
import { createTimerQueue } from './timer-queue.ts';
import { startWatchdog } from './watchdog.ts';

export interface ProcessOptions {
  /** One node: the program, as an absolute path or a name in PATH, and its words. */
  readonly command: readonly [program: string, ...words: string[]];
  /** Where the nodes' standard error goes: `<logs>.<node>.log`. */
  readonly logs: string;
  /** What every node is told after `init`, such as a topology; an answer is waited for, an error is an answer. */
  readonly greetings?: (node: NodeId, nodes: readonly NodeId[]) => readonly JsonObject[];
  /** By default that of the simulator, with each link in order, as a connection is. */
  readonly network?: Partial<NetworkOptions>;
}

/** Between a client and a node, one way. */
const clientMedian: Nanos = 400_000;

/** A packet with the message as its node wrote it. */
interface Parcel extends Packet {
  readonly letter: Letter;
}

/** @throws HarnessError where a node cannot be started or does not answer `init`. */
export async function createProcessWorld(options: WorldOptions & ProcessOptions): Promise<World> {
  const { roles, recorder, command, messages } = options;
  const ids = Object.keys(roles);
  const random = createRandom(options.seed);
  const mark = randomBytes(8).toString('hex');
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-process-'));
  mkdirSync(join(options.logs, '..'), { recursive: true });
  const watchdog = startWatchdog(mark, folder);
  const timers = createTimerQueue();
  const traffic = new Map(ids.map((id) => [id, { sent: 0, received: 0 }]));
  const machines = new Map<NodeId, Machine>();
  const hub = createHub(ids.length);
  let zero: Nanos | undefined;
  let closed = false;
  let packets = 0;
  let failure: { readonly error: unknown } | undefined;
  let wake: (() => void) | undefined;
  let tellFailure: (error: unknown) => void = () => {};
  const failing = new Promise<never>((_resolve, reject) => {
    tellFailure = reject;
  });
  failing.catch(() => {});
  // What happens while the nodes come up happens at the beginning.
  const sinceZero = (time: Nanos): Nanos => (zero === undefined ? 0 : Math.max(0, time - zero));
  const now = (): Nanos => sinceZero(timers.now);
  const failed = (error: unknown): void => {
    failure ??= { error };
    tellFailure(error);
    wake?.();
  };
  const guarded = (action: () => void): void => {
    if (closed) return;
    try {
      action();
    } catch (error) {
      failed(error);
    }
    wake?.();
  };

  const places = [...ids, ...serviceNames];
  const fate = (packet: Packet, lost?: string): void => {
    if (!messages || closed) return;
    const { id, from, to, body, sentAt } = packet;
    const kind = isObject(body) ? (body as JsonObject).type : undefined;
    recorder.message({
      ...{ id, from: places[from] as NodeId, to: places[to] as NodeId, kind: typeof kind === 'string' ? kind : '' },
      sentAt: sinceZero(sentAt),
      ...(lost === undefined ? { receivedAt: now() } : { lost }),
    });
  };
  // What is to happen now happens before what is overdue: a pipe that lets go must not be overtaken by what was on its way.
  const wire = {
    get now() {
      return timers.now;
    },
    at: <T>(time: Nanos, action: (subject: T) => void, subject: T): void =>
      timers.at(time <= timers.now ? 0 : time, action, subject),
  };
  const network = createNetwork(
    ids.length,
    wire,
    random.split('network'),
    { ...networkDefaults, reordering: false, ...options.network },
    {
      arrive(packet) {
        const machine = machines.get(ids[packet.to] as NodeId);
        const { letter } = packet as Parcel;
        // What a fault has altered is no longer what was written.
        const text = packet.body === letter.body ? letter.text : undefined;
        const there = machine?.incarnation() === packet.incarnation;
        if (!there || !machine.deliver(letter.src, packet.body as JsonObject, text)) {
          fate(packet, 'down');
          return;
        }
        (traffic.get(machine.id) as { received: number }).received++;
        hub.arrived(packet.from, packet.to, timers.now);
        fate(packet);
      },
      lose: fate,
    },
  );
  const services = createServiceLinks({
    ...{ nodes: ids, scheduler: wire, random: random.split('services'), network: options.network, fate },
    machine: (index) => machines.get(ids[index] as NodeId),
    toClient: (client, body) => post.answer(client, body),
    nextId: () => packets++,
  });
  // As if they were on the same machine, whatever the network between the nodes is like: a slow client hides what is stale.
  const draw = createDelay(networkDefaults.delay, random.split('clients'));
  const nearby = (): Nanos => draw(clientMedian);
  const post = createPost(timers, nearby, guarded);

  /** What a node has printed goes to a node, a service or a client. */
  const route = (from: Machine, letter: Letter): void => {
    const { dest, body } = letter;
    const to = machines.get(dest);
    if (to !== undefined) {
      (traffic.get(from.id) as { sent: number }).sent++;
      const { index, incarnation } = to;
      const ends = { from: from.index, to: index, incarnation: incarnation() };
      const parcel: Parcel = { id: packets++, ...ends, body, checksum: 0, sentAt: timers.now, letter };
      network.send(parcel);
    } else if (serviceNames.includes(dest)) {
      services.ask(from, letter);
    } else if (isClient(dest)) {
      refuseTextId(from.id, body);
      post.answer(dest, body);
    } else if (body.msg_id !== undefined && body.in_reply_to === undefined) {
      answer(from, dest, body, { type: 'error', code: 1, text: `there is no node ${dest}` });
    }
  };
  const later = (action: () => void): void => timers.at(timers.now + nearby(), action, undefined);
  const answer = (to: Machine, from: string, request: JsonObject, body: JsonObject): void => {
    const life = to.incarnation();
    later(() => {
      if (to.incarnation() === life) to.deliver(from, { ...body, in_reply_to: request.msg_id ?? null });
    });
  };

  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closed = true;
    timers.clear();
    post.close();
    wake?.();
    closing ??= (async () => {
      const gone = [...machines.values()].map((machine) => machine.close());
      await watchdog.finish();
      await Promise.all(gone);
    })();
    return closing;
  };

  try {
    for (const [index, id] of ids.entries()) {
      const machine: Machine = createMachine({
        ...{ id, index, command, mark, watchdog, failed },
        folder: join(folder, id),
        logFile: `${options.logs}.${id}.log`,
        said: (letter) => guarded(() => route(machine, letter)),
        ask: (body) => post.ask(machine, body),
        init: { type: 'init', node_id: id, node_ids: ids },
        greetings: options.greetings?.(id, ids) ?? [],
        isKnown: (name) => machines.has(name) || serviceNames.includes(name) || isClient(name),
        event: (kind, name) => {
          if (closed) return;
          recorder.event({ at: now(), node: id, kind, ...defined({ name }) });
        },
        forget: () => post.forget(id),
      });
      machines.set(id, machine);
    }
    // A line that is no message tells more than that its writer did not come up, so whichever comes first is told.
    const all = [...machines.values()];
    const boot = async (): Promise<void> => {
      await Promise.all(all.map((machine) => machine.boot()));
      await Promise.all(all.map((machine) => machine.introduce()));
    };
    await Promise.race([boot(), failing]);
  } catch (error) {
    await close();
    throw error;
  }
  const start = timers.now;
  zero = start;

  return {
    kind: 'process',
    now,
    cluster: createCluster({
      ...{ roles, machines, network, services: services.network, now },
      sleep: (duration) => new Promise((resolve) => timers.at(timers.now + Math.max(0, duration), resolve, undefined)),
      hub: (since) => ids[hub.at(timers.now, since === undefined ? undefined : start + since) ?? -1],
      traffic: (node) => traffic.get(node) ?? { sent: 0, received: 0 },
      acted: () => wake?.(),
    }),
    at: (time, action) => timers.at(start + time, () => guarded(action), undefined),
    connection: (process, node) => ({
      process,
      node,
      nodes: ids,
      random: random.split(`client:${process}`),
      now,
      after: (delay, action) => timers.at(timers.now + delay, () => guarded(action), undefined),
      request(to, body: Json, timeout, done) {
        const machine = machines.get(to);
        if (machine === undefined) throw new Error(`there is no node ${to}`);
        post.request(`c${process + 1}`, machine, body as JsonObject, timeout, done);
      },
      address: () => {
        throw new Error('processes have no addresses: they are spoken to by standard input');
      },
    }),
    run: (finished) =>
      new Promise((resolve, reject) => {
        // Nemeses await promises, which nobody tells us of, hence the regular look.
        const look = setInterval(() => wake?.(), 5);
        wake = () => {
          if (failure === undefined && !closed && !finished()) return;
          clearInterval(look);
          wake = undefined;
          if (failure === undefined) resolve();
          else reject(failure.error as Error);
        };
        wake();
      }),
    close,
  };
}
