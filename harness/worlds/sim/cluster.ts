/**
 * The simulator's `Cluster`. Evidence is read from the simulated state after each action, never assumed.
 *
 * Faults are reference-counted: a link that was cut twice needs two heals, and a node killed by two faults restarts
 * when both are healed. Each heal undoes only its own fault, once.
 */
import { caughtUp } from '../../core/faults/caught-up.ts';
import type { Capability, Cluster } from '../../core/faults/cluster.ts';
import { type FaultTable, injectFrom } from '../../core/faults/faults.ts';
import { createAdministration, membershipMethod } from '../../core/faults/membership.ts';
import type { Reply } from '../../core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../core/model/types.ts';
import { clockFaults } from './clock-faults.ts';
import { controlFault } from './control-fault.ts';
import { createTrap, tearWrite } from './disk/crash-points.ts';
import { diskFaults, diskMeans } from './disk/disk-faults.ts';
import { eventCode } from './fingerprint.ts';
import { type ClusterParts, createInjector } from './injector.ts';
import { connectionFaults } from './network/idle-connections.ts';
import { networkFaults, trafficOf } from './network/network-faults.ts';
import { processFaults } from './process-faults.ts';
import { copyJson } from './seal.ts';

export function createCluster(parts: ClusterParts): Cluster {
  const { target, variant, nodes, roles, scheduler, fingerprint, network, hosts, acted } = parts;
  const injector = createInjector(parts);
  const { hostOf } = injector;
  const { restart, ...lifecycle } = processFaults(injector);
  const can = new Map<Capability, string>(supportedFaults);
  const cannot = new Map<Capability, string>(unsupportedFaults);
  if ([...hosts.values()].some((host) => host.process()?.node?.control !== undefined)) {
    can.set('control', "calls the node's control handler");
  } else {
    cannot.set('control', `no node of ${target.name} accepts operator commands`);
  }
  const { membership } = target;
  if (membership === undefined) cannot.set('membership', `${target.name} has a fixed membership`);
  else can.set('membership', membershipMethod);

  const table: FaultTable = {
    ...lifecycle,
    ...networkFaults(injector, network),
    ...parts.redelivery.faults(injector),
    ...diskFaults(injector),
    ...clockFaults(injector),
    ...connectionFaults(injector, parts.idleCounts),
    control: controlFault(injector),
  };
  const inject = injectFrom(table, cannot);
  const trap = createTrap(injector, inject);
  const cluster: Cluster = {
    world: 'sim',
    nodes,
    roles,
    can,
    cannot,
    now: () => scheduler.now,
    sleep: (duration) =>
      new Promise((resolve) => {
        scheduler.at(
          scheduler.now + Math.max(0, Math.round(duration)),
          () => {
            fingerprint.fold(eventCode.wake, scheduler.now, 0, 0, 0);
            acted();
            resolve();
          },
          undefined,
        );
      }),
    async inspect(node) {
      acted();
      const host = hostOf(node);
      const process = host.process();
      if (process === undefined || !host.up() || host.paused()) return undefined;
      const state = host.observe((running) => copyJson(running.inspect()));
      // The node crashed in `inspect`.
      if (state === undefined) return undefined;
      const leads = target.leads?.(state);
      return { state, metrics: { ...process.metrics }, ...(leads === undefined ? {} : { leads }) };
    },
    inject,
    async links() {
      acted();
      return trafficOf(network, nodes);
    },
    restart,
    trap,
    tearWrite: (node) => tearWrite(cluster, node),
  };
  Object.assign(cluster, caughtUp(target, nodes, cluster.inspect));
  if (membership === undefined) return cluster;
  const { sleep, inspect } = cluster;
  const connection = parts.connection(operatorProcess, nodes[0] as NodeId);
  const ask = (node: NodeId, body: Json, timeout: Nanos): Promise<Reply> =>
    new Promise((resolve) => connection.request(node, body, timeout, resolve));
  // Time stops when the simulator closes, so a retry loop never wakes up again.
  const closed = (): boolean => false;
  return {
    ...cluster,
    administration: createAdministration({ membership, nodes, variant, sleep, inspect, ask, closed }),
  };
}

/** The operator's process number, which no workload client uses. */
const operatorProcess = -1;

/** The capabilities that the simulator has for every target, and how each is implemented. */
export const supportedFaults: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ['kill', 'discards the simulated process'],
  ['stop', 'discards the simulated process'],
  ['wipe', 'discards the simulated process and its files'],
  ['pause', 'queues all events for the process'],
  ['power', 'loses or tears unsynced sectors of the simulated disk'],
  ['cut', 'drops messages on arrival'],
  ['hold', 'queues messages until healed'],
  ['reset', 'resets client connections and drops messages in flight'],
  ['slow', 'delays messages'],
  ['loss', 'drops random messages'],
  ['duplication', 'delivers random messages twice'],
  ['redelivery', 'delivers random messages again later, also to a restarted process'],
  ['reordering', 'delays random messages'],
  ['bandwidth', 'limits the bytes sent per second'],
  ['corruption', 'changes values inside messages'],
  ['clock', 'shifts the simulated wall clock'],
  ['drift', 'changes the rate of the simulated wall clock'],
  ...diskMeans,
  ['crash-point', 'crashes the node at a chosen operation of the simulated disk'],
  ['torn-write', 'cuts the power during a write to the simulated disk'],
  ['connections', "fills the node's connection limit with idle connections"],
  ['disk-rot', 'flips bits or truncates files on the simulated disk'],
]);

/** The capabilities that the simulator never has, and why. */
export const unsupportedFaults: ReadonlyMap<Capability, string> = new Map([
  ['cpu', 'simulated handlers use no CPU time; use `slow` or `pause` instead'],
  ['memory', 'the simulator does not track memory use'],
  ['files', 'simulated nodes have no file descriptors'],
  ['upgrade', 'simulated nodes do not run from an image'],
  ['segment-reset', 'only for unmodified programs; the messages of mechanisms do not travel over TCP'],
  ['lost-answers', 'only for unmodified programs; the messages of mechanisms do not travel over TCP'],
  ['dns', 'only for unmodified programs; mechanisms look up no names'],
  ['pause-process', 'only for unmodified programs; a node of a mechanism is one process'],
  ['kill-process', 'only for unmodified programs; a node of a mechanism is one process'],
  ['stall', 'the messages of simulated mechanisms do not travel over TCP; use `redeliver` instead'],
]);
