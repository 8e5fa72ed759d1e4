/** The simulator: a deterministic world with one thread, virtual time, and all randomness drawn from one seed. */

import { type ActivitySource, activitiesOf, type NodeActivity, subscribe } from '../../core/faults/activity.ts';
import type { Violation } from '../../core/model/target.ts';
import { invariantNote, type Json, type NodeId } from '../../core/model/types.ts';
import type { World, WorldOptions } from '../../core/model/world.ts';
import { assert } from '../../core/util/errors.ts';
import { createForkingRandom, type Random } from '../../core/util/random.ts';
import { createClock } from './clock.ts';
import { createCluster } from './cluster.ts';
import { createDisk } from './disk/disk.ts';
import { fileActivities } from './disk/file-activities.ts';
import type { Observers } from './dispatcher.ts';
import { createEventLoop } from './event-loop.ts';
import { createFingerprint, eventCode, type Fingerprint } from './fingerprint.ts';
import { guardGlobals } from './guard.ts';
import { type Crash, createHost, type Host } from './host.ts';
import { watchMicrotasks } from './microtasks.ts';
import { createConnections } from './network/connections.ts';
import type { IdleConnections } from './network/idle-connections.ts';
import { createNetwork, type Packet } from './network/network.ts';
import { createRedelivery } from './network/redelivery.ts';
import { clockDefaults, diskDefaults, networkDefaults, type SimOptions, startJitterDefault } from './options.ts';
import { createScheduler, type Scheduler } from './scheduler.ts';
import { createSeal } from './seal.ts';
import { drawStalls } from './stalls.ts';

export { TooManyEvents } from './event-loop.ts';
export type { SimOptions } from './options.ts';

export interface SimWorld extends World {
  hash(): string;
  /** The errors that crashed nodes, including the stack traces that the history omits. */
  readonly crashes: readonly Crash[];
  /** The number of events so far, for benchmarks. */
  events(): number;
}

interface SharedParts {
  readonly nodes: readonly NodeId[];
  readonly scheduler: Scheduler;
  readonly fingerprint: Fingerprint;
  readonly random: Random;
  readonly hosts: ReadonlyMap<NodeId, Host>;
  seal(body: Json): number;
}

export function createSimWorld(options: WorldOptions & SimOptions): SimWorld {
  const { target, variant, roles, seed, recorder, mostEvents = Number.POSITIVE_INFINITY } = options;
  const factory = target.node;
  assert(factory !== undefined, `${target.name} has no node code, so it cannot run in the simulator`);
  const nodes = Object.freeze(Object.keys(roles));
  const { random, fork } = createForkingRandom(seed);
  const scheduler = createScheduler();
  const fingerprint = createFingerprint(seed, options.trace);
  const seal = createSeal();
  const release = guardGlobals();
  const stopWatching = watchMicrotasks();
  const loop = createEventLoop(scheduler, mostEvents);
  const { acted } = loop;
  const hosts = new Map<NodeId, Host>();
  const hostsByIndex: Host[] = [];
  const idleCounts: IdleConnections = new Map();
  const crashes: Crash[] = [];
  const marks: string[] = [];
  const shared: SharedParts = { nodes, scheduler, fingerprint, random, hosts, seal };
  const { network, redelivery, send, arrivals } = createMessaging(options, shared, hostsByIndex);
  const observersOf = createInvariantChecks(options, shared);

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
      onCrash: (crash) => crashes.push(crash),
      ...observersOf(id),
    });
    if (options.diskOperation !== undefined) {
      host.diskHooks.push((operation, file, extent) => {
        options.diskOperation?.({ at: scheduler.now, node: id, operation, file, ...extent });
        return undefined;
      });
    }
    hostsByIndex.push(host);
    hosts.set(id, host);
  }
  const starts = random.split('start');
  const jitter = options.startJitter ?? startJitterDefault;
  for (const host of hostsByIndex) scheduler.at(Math.floor(starts.unit() * jitter), host.begin, undefined);
  if (options.fork !== undefined) scheduler.at(options.fork.at, fork, options.fork.salt);

  const perform = (action: () => void): void => {
    fingerprint.fold(eventCode.action, scheduler.now, 0, 0, 0);
    acted();
    action();
  };
  const connection = createConnections({ ...shared, network, idleCounts, acted });
  const cluster = createCluster({
    ...shared,
    target,
    variant,
    roles,
    network,
    redelivery,
    idleCounts,
    connection,
    acted,
  });
  const activities = activitiesOf(
    { file: fileActivities(hostsByIndex), message: arrivals },
    (action) => void cluster.sleep(0).then(action),
  );
  return {
    kind: 'sim',
    cluster: { ...cluster, activities },
    crashes,
    now: () => scheduler.now,
    at: (time, action) => scheduler.at(Math.ceil(time), perform, action),
    connection,
    run: loop.run,
    hash: fingerprint.hex,
    marks: () => marks,
    events: loop.events,
    async close() {
      loop.close();
      stopWatching();
      release();
    },
  };
}

/** Connects the hosts to the network, and hashes and records the messages between them. */
function createMessaging(options: WorldOptions & SimOptions, shared: SharedParts, hostsByIndex: readonly Host[]) {
  const { recorder, messages } = options;
  const { nodes, scheduler, fingerprint, random, hosts, seal } = shared;
  const listeners = new Set<(activity: NodeActivity) => void>();
  let packets = 0;

  const describe = ({ id, from, to, body, sentAt }: Packet) => ({
    id,
    from: nodes[from] as NodeId,
    to: nodes[to] as NodeId,
    kind: kindOf(body),
    sentAt,
  });
  const lose = (packet: Packet, lost: string): void => {
    fingerprint.fold(eventCode.lose, scheduler.now, packet.from, packet.to, packet.checksum);
    if (messages) recorder.message({ ...describe(packet), lost });
  };
  const receive = (packet: Packet): unknown =>
    (hostsByIndex[packet.to] as Host).process()?.node?.onMessage(nodes[packet.from] as NodeId, packet.body);
  const arrive = (packet: Packet): void => {
    const host = hostsByIndex[packet.to] as Host;
    if (host.incarnation() !== packet.incarnation || !host.up()) {
      lose(packet, 'down');
      return;
    }
    fingerprint.fold(eventCode.deliver, scheduler.now, packet.from, packet.to, packet.checksum);
    if (messages) recorder.message({ ...describe(packet), receivedAt: scheduler.now });
    host.dispatch(receive, packet);
    if (listeners.size === 0 || packet.from === packet.to) return;
    for (const report of listeners) report({ kind: 'message', node: host.id, from: nodes[packet.from] as NodeId });
  };
  const networkOptions = { ...networkDefaults, ...options.network };
  const network = createNetwork(nodes.length, scheduler, random.split('network'), networkOptions, { arrive, lose });
  const redelivery = createRedelivery(scheduler, random.split('redelivery'), network, (packet) =>
    network.send({ ...packet, id: packets++, incarnation: (hostsByIndex[packet.to] as Host).incarnation() }),
  );
  const send = (from: number, to: NodeId, body: Json): void => {
    const host = hosts.get(to);
    if (host === undefined) throw new Error(`there is no node ${to} to send to`);
    const checksum = seal(body);
    const incarnation = host.incarnation();
    const packet = { id: packets++, from, to: host.index, body, checksum, incarnation, sentAt: scheduler.now };
    network.send(packet);
    redelivery.see(packet);
  };
  const arrivals: ActivitySource = (report) => subscribe(listeners, report);
  return { network, redelivery, send, arrivals };
}

/** Checks the target's invariants and the scenario's rules after each handler, and records violations. */
function createInvariantChecks(options: WorldOptions, { nodes, scheduler }: SharedParts): (id: NodeId) => Observers {
  const invariants = options.target.invariants?.();
  const rules = options.rules?.(options.variant, nodes);
  const reported = new Set<string>();
  /** Only the first violation of each invariant is recorded, since later ones follow from it. */
  const report = (id: NodeId, violation: Violation | undefined): void => {
    if (violation === undefined || reported.has(violation.name)) return;
    reported.add(violation.name);
    const { name: invariant, because, onDisk = false } = violation;
    const data = { invariant, because, ...(onDisk ? { onDisk } : {}) };
    options.recorder.event({ at: scheduler.now, node: id, kind: 'note', name: invariantNote, data });
  };
  return (id) => ({
    onState: invariants && ((state) => report(id, invariants.see(id, state))),
    onStep: rules && ((step) => report(id, rules(step))),
  });
}

const kindOf = (body: Json): string => {
  const type =
    typeof body === 'object' && body !== null && 'type' in body ? (body as { type?: unknown }).type : undefined;
  return typeof type === 'string' ? type : typeof body;
};
