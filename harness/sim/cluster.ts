/**
 * The nemesis's hands in the simulator. Evidence is read from the simulated state after the action, never assumed.
 *
 * Faults are counted, not switched. Two overlapping cuts of one link need two heals, a node that two
 * faults hold down starts when the second lets go, and each heal heals only what its own fault did, once.
 */
import { caughtUp } from '../core/faults/caught-up.ts';
import type { Capability, Cluster } from '../core/faults/cluster.ts';
import { methodsOf } from '../core/faults/cluster-methods.ts';
import { type FaultTable, injectFrom } from '../core/faults/faults.ts';
import { createAdministration, membershipMeans } from '../core/faults/membership.ts';
import type { Reply } from '../core/model/target.ts';
import type { Evidence, Json, Nanos, NodeId } from '../core/model/types.ts';
import { clockFaults } from './clock-faults.ts';
import { createTrap, tearWrite } from './disk/crash-points.ts';
import { diskFaults, diskMeans } from './disk/disk-faults.ts';
import { eventCode } from './fingerprint.ts';
import { type ClusterParts, createInjector, type Injector } from './injector.ts';
import { connectionFaults } from './network/idle-connections.ts';
import { networkFaults } from './network/network-faults.ts';
import { processFaults } from './process-faults.ts';
import { copyJson } from './seal.ts';

export function createCluster(parts: ClusterParts): Cluster {
  const { target, variant, nodes, roles, scheduler, fingerprint, network, hosts, acted } = parts;
  const injector = createInjector(parts);
  const { hostOf } = injector;
  const processes = processFaults(injector);
  const { restart, ...life } = processes;
  const can = new Map<Capability, string>(means);
  const cannot = new Map<Capability, string>(lacking);
  if ([...hosts.values()].some((host) => host.process()?.node?.control !== undefined)) {
    can.set('control', "the node's own control handler");
  } else {
    cannot.set('control', `no node of ${target.name} takes an operator's commands`);
  }
  const { membership } = target;
  if (membership === undefined) cannot.set('membership', `the members of ${target.name} stay the same`);
  else can.set('membership', membershipMeans);

  const table: FaultTable = {
    ...life,
    ...networkFaults(injector, network),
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
      const seen = host.show((running) => copyJson(running.inspect()));
      // It has crashed of the question.
      if (seen === undefined) return undefined;
      const leads = target.leads?.(seen);
      return { state: seen, metrics: { ...process.metrics }, ...(leads === undefined ? {} : { leads }) };
    },
    inject,
    ...methodsOf(inject),
    restart,
    trap,
    tearWrite: (node) => tearWrite(cluster, node),
  };
  Object.assign(cluster, caughtUp(target, nodes, cluster.inspect));
  if (membership === undefined) return cluster;
  const { sleep, inspect } = cluster;
  const connection = parts.connection(operator, nodes[0] as NodeId);
  const ask = (node: NodeId, body: Json, timeout: Nanos): Promise<Reply> =>
    new Promise((resolve) => connection.request(node, body, timeout, resolve));
  // After its end no time passes, and who sleeps never wakes.
  const closed = (): boolean => false;
  return {
    ...cluster,
    administration: createAdministration({ membership, nodes, variant, sleep, inspect, ask, closed }),
  };
}

/** No client of the load has this number. */
const operator = -1;

/** What the simulator can do, whatever is in it. */
export const means: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ['kill', 'the process object is thrown away'],
  ['stop', 'the process object is thrown away'],
  ['wipe', 'the process object is thrown away, and the files of its simulated disk'],
  ['pause', 'what reaches the process waits'],
  ['power', 'unsynced sectors of the simulated disk are lost or torn'],
  ['cut', 'the simulated network drops what arrives'],
  ['hold', 'the simulated network keeps what arrives until it is let go'],
  ['reset', 'clients of the process are told so, and what is on its way is lost'],
  ['slow', 'the simulated network delays what is sent'],
  ['loss', 'the simulated network drops some of what is sent'],
  ['duplication', 'the simulated network sends some of it twice'],
  ['reordering', 'the simulated network holds some of it back'],
  ['bandwidth', 'the simulated network carries so many bytes a second'],
  ['corruption', 'the simulated network changes values inside messages'],
  ['clock', "the node's simulated wall clock"],
  ['drift', "the rate of the node's simulated wall clock"],
  ...diskMeans,
  ['crash-point', 'each operation of a simulated disk is seen, and the machine dies of the chosen one'],
  ['torn-write', 'the machine dies in the middle of a write to its simulated disk, of which a part is there'],
  ['connections', 'idle connections take the places of a simulated node'],
  ['disk-rot', 'bits of the simulated disk are flipped, files cut short'],
]);

export const lacking: ReadonlyMap<Capability, string> = new Map([
  ['cpu', 'handlers take no time in the simulator; `slow` and `pause` stand in for it'],
  ['memory', 'the simulator does not count the memory of a node'],
  ['files', 'a simulated node has no file descriptors'],
  ['upgrade', 'a simulated node is no image'],
]);

const controlFault =
  ({ hostOf, injure }: Injector): NonNullable<FaultTable['control']> =>
  async ({ node, command, undo }) => {
    const host = hostOf(node);
    let commanded = 0;
    const tell = (body: Json): Evidence => {
      const deaf = host.up() ? (host.paused() ? 'stopped' : undefined) : 'down';
      if (deaf !== undefined)
        return { took: false, how: `${node} is ${deaf} and takes no commands`, nothingToDo: true };
      if (host.process()?.node?.control === undefined)
        return { took: false, how: `${node} takes no commands`, nothingToDo: true };
      const answer = host.call((running) => copyJson(running.control?.(body) ?? null));
      return answer === undefined
        ? { took: false, how: `${node} crashed of ${JSON.stringify(body)}` }
        : { took: true, how: `${node} was told ${JSON.stringify(body)} and says ${JSON.stringify(answer)}` };
    };
    return injure(
      `control ${node} ${JSON.stringify(command)}`,
      () => {
        commanded = host.incarnation();
        return tell(command);
      },
      () => {
        if (host.incarnation() !== commanded || !host.up()) {
          return { took: true, how: `${node}: the process that was told is gone, and the command with it` };
        }
        if (!host.paused()) return tell(undo);
        host.take(() => host.process()?.node?.control?.(undo), undefined);
        return { took: true, how: `${node} is stopped; ${JSON.stringify(undo)} waits for it` };
      },
    );
  };
