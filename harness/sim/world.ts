/**
 * The deterministic world: one thread, virtual time, and everything drawn from one seed.
 *
 * Node code runs in a synchronous loop. Only when somebody has used a promise (the harness, a client, a library inside a
 * node) does the loop let all microtasks run to their end before time goes on. That is what makes promises safe here: however many of them an `await` takes, virtual time stands still for all.
 */

import type { Violation } from '../core/model/target.ts';
import { invariantNote, type Json, type Nanos, type NodeId } from '../core/model/types.ts';
import type { World, WorldOptions } from '../core/model/world.ts';
import { assert } from '../core/util/errors.ts';
import { createForkingRandom } from '../core/util/random.ts';
import { createClock } from './clock.ts';
import { createCluster } from './cluster.ts';
import { createDisk } from './disk/disk.ts';
import { createFingerprint, eventCode } from './fingerprint.ts';
import { guardGlobals } from './guard.ts';
import { type Crash, createHost, type Host } from './host.ts';
import { microtasksUsed } from './microtasks.ts';
import { createConnections } from './network/connections.ts';
import type { IdleConnections } from './network/idle-connections.ts';
import { createNetwork, type Packet } from './network/network.ts';
import { clockDefaults, diskDefaults, networkDefaults, type SimOptions, startJitterDefault } from './options.ts';
import { createScheduler } from './scheduler.ts';
import { createSeal } from './seal.ts';
import { drawStalls } from './stalls.ts';

export type { SimOptions } from './options.ts';

export interface SimWorld extends World {
  hash(): string;
  /** The errors that nodes have crashed of, with their stacks, which the history leaves out. */
  readonly crashes: readonly Crash[];
  /** Events so far, for measurements. */
  events(): number;
}

/** A run was given up at its `mostEvents`. */
export class TooManyEvents extends Error {}

// The real event loop, for draining; taken before any guard or fake timer replaces it.
const {
  process: { nextTick: tick },
  setImmediate: macrotask,
} = globalThis;

const settled = Promise.resolve();

/** So many acts from one visit of the real event loop to the next: signals and the writers of files want their turn. */
const actsPerVisit = 1024;

export function createSimWorld(options: WorldOptions & SimOptions): SimWorld {
  const { target, variant, roles, seed, recorder, messages, mostEvents = Number.POSITIVE_INFINITY } = options;
  const factory = target.node;
  assert(factory !== undefined, `${target.name} has no node code: the simulator runs mechanisms only`);
  const nodes = Object.freeze(Object.keys(roles));
  const { random, fork } = createForkingRandom(seed);
  const scheduler = createScheduler();
  const fingerprint = createFingerprint(seed, options.trace);
  const seal = createSeal();
  const release = guardGlobals();
  const hosts: Host[] = [];
  const byId = new Map<NodeId, Host>();
  const idleCounts: IdleConnections = new Map();
  const crashes: Crash[] = [];
  const marks: string[] = [];
  let packets = 0;
  let events = 0;
  let closed = false;
  /** Code outside the nodes has run: it may have finished the run, and promises may wait for it. */
  let acted = false;
  const act = (): void => {
    acted = true;
  };

  const lose = (packet: Packet, lost: string): void => {
    fingerprint.fold(eventCode.lose, scheduler.now, packet.from, packet.to, packet.checksum);
    if (messages) recorder.message({ ...describe(packet), lost });
  };
  const describe = ({ id, from, to, body, sentAt }: Packet) => ({
    id,
    from: nodes[from] as NodeId,
    to: nodes[to] as NodeId,
    kind: kindOf(body),
    sentAt,
  });
  const receive = (packet: Packet): unknown =>
    (hosts[packet.to] as Host).process()?.node?.onMessage(nodes[packet.from] as NodeId, packet.body);
  const network = createNetwork(
    nodes.length,
    scheduler,
    random.split('network'),
    { ...networkDefaults, ...options.network },
    {
      arrive(packet) {
        const host = hosts[packet.to] as Host;
        if (host.incarnation() !== packet.incarnation || !host.up()) {
          lose(packet, 'down');
          return;
        }
        fingerprint.fold(eventCode.deliver, scheduler.now, packet.from, packet.to, packet.checksum);
        if (messages) recorder.message({ ...describe(packet), receivedAt: scheduler.now });
        host.take(receive, packet);
      },
      lose,
    },
  );
  const send = (from: number, to: NodeId, body: Json): void => {
    const host = byId.get(to);
    if (host === undefined) throw new Error(`there is no node ${to} to send to`);
    const checksum = seal(body);
    const incarnation = host.incarnation();
    network.send({ id: packets++, from, to: host.index, body, checksum, incarnation, sentAt: scheduler.now });
  };

  const invariants = target.invariants?.();
  const rules = options.rules?.(variant, nodes);
  const broken = new Set<string>();
  /** Each invariant is told once: after that everything follows from it. */
  const report = (id: NodeId, violation: Violation | undefined): void => {
    if (violation === undefined || broken.has(violation.name)) return;
    broken.add(violation.name);
    const { name: invariant, because, onDisk = false } = violation;
    const data = { invariant, because, ...(onDisk ? { onDisk } : {}) };
    recorder.event({ at: scheduler.now, node: id, kind: 'note', name: invariantNote, data });
  };

  const clocks = random.split('clock');
  const disks = random.split('disk');
  const stallsOf = options.stalls === true ? drawStalls(scheduler, random.split('stalls')) : undefined;
  for (const [index, id] of nodes.entries()) {
    const host = createHost({
      id,
      index,
      nodes,
      roles,
      scheduler,
      fingerprint,
      recorder,
      seal,
      send,
      mark: (name) => marks.push(name),
      clock: createClock(scheduler, clocks.split(id), { ...clockDefaults, ...options.clock }),
      disk: createDisk(scheduler, disks.split(id), { ...diskDefaults, ...options.disk }),
      random: random.split(`node:${id}`),
      stalls: stallsOf?.(id),
      create: (environment) => factory(environment, variant),
      crashed: (crash) => crashes.push(crash),
      seen: invariants && ((state) => report(id, invariants.see(id, state))),
      stepped: rules && ((step) => report(id, rules(step))),
    });
    if (options.diskOperation !== undefined) {
      host.witnesses.push((operation, file, extent) => {
        options.diskOperation?.({ at: scheduler.now, node: id, operation, file, ...extent });
        return undefined;
      });
    }
    hosts.push(host);
    byId.set(id, host);
  }
  const starts = random.split('start');
  const jitter = options.startJitter ?? startJitterDefault;
  for (const host of hosts) scheduler.at(Math.floor(starts.unit() * jitter), host.begin, undefined);

  if (options.fork !== undefined) scheduler.at(options.fork.at, fork, options.fork.salt);

  const perform = (action: () => void): void => {
    fingerprint.fold(eventCode.action, scheduler.now, 0, 0, 0);
    acted = true;
    action();
  };
  /** How often code outside the nodes has run. */
  let acts = 0;
  /** Runs `next` when no microtask is left: a tick that is queued by a microtask runs when their queue is empty. */
  const drain = (next: () => void): void => {
    settled.then(() => tick(next));
  };

  const connection = createConnections({
    scheduler,
    fingerprint,
    network,
    seal,
    nodes,
    hosts: byId,
    idleCounts,
    random,
    acted: act,
  });
  return {
    kind: 'sim',
    cluster: createCluster({
      target,
      variant,
      nodes,
      roles,
      scheduler,
      fingerprint,
      network,
      hosts: byId,
      idleCounts,
      connection,
      acted: act,
    }),
    crashes,
    now: () => scheduler.now,
    at: (time, action) => scheduler.at(Math.ceil(time), perform, action),
    connection,
    run: (finished) =>
      new Promise((resolve, reject) => {
        /** Nothing waits in the queue of microtasks whenever this is called. */
        const go = (): void => {
          try {
            while (!closed && !finished()) {
              const before = microtasksUsed();
              acted = false;
              // A node may have a library inside that uses promises: what it does then belongs to this moment.
              while (!acted && microtasksUsed() === before) {
                if (!scheduler.step()) throw new Error(standstill(scheduler.now));
                if (++events > mostEvents) throw new TooManyEvents(`the run came to more than ${mostEvents} events`);
              }
              if (++acts % actsPerVisit === 0) {
                macrotask(go);
                return;
              }
              if (microtasksUsed() !== before) {
                drain(go);
                return;
              }
            }
            resolve();
          } catch (error) {
            reject(error);
          }
        };
        // The caller may have promises of its own under way.
        macrotask(go);
      }),
    hash: fingerprint.hex,
    marks: () => marks,
    events: () => events,
    async close() {
      if (closed) return;
      closed = true;
      acted = true;
      release();
    },
  };
}

const kindOf = (body: Json): string => {
  const type =
    typeof body === 'object' && body !== null && 'type' in body ? (body as { type?: unknown }).type : undefined;
  return typeof type === 'string' ? type : typeof body;
};

const standstill = (now: Nanos): string =>
  `the simulated world stands still at ${(now / 1e9).toFixed(3)} s: nothing is scheduled, and the run is not finished`;
