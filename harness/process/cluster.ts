/**
 * What a nemesis may do to processes: signals to their groups, and everything that the simulated network between them
 * can do. The machine that they run on is one and the same, so its power, clocks, disks and limits are out of reach.
 */
import type { ActiveFault, Capability, Cluster } from '../core/faults/cluster.ts';
import { methodsOf } from '../core/faults/cluster-methods.ts';
import { type FaultTable, injectFrom } from '../core/faults/faults.ts';
import type { Evidence, Nanos, NodeId } from '../core/model/types.ts';
import { assert } from '../core/util/errors.ts';
import { diskFaultKinds } from '../sim/disk/disk-faults.ts';
import { type Injector, together } from '../sim/injector.ts';
import type { SimNetwork } from '../sim/network/network.ts';
import { networkFaults, type Wired } from '../sim/network/network-faults.ts';
import { type Machine, stateOf } from './machine.ts';
import { serviceNames } from './services.ts';

export interface ClusterParts {
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly network: SimNetwork;
  /** Between the nodes and, after them, the services. */
  readonly services: SimNetwork;
  now(): Nanos;
  sleep(duration: Nanos): Promise<void>;
  /** Messages that the node has sent and got from other nodes, for its metrics. */
  traffic(node: NodeId): { readonly sent: number; readonly received: number };
  hub(since?: Nanos): NodeId | undefined;
  /** Somebody may be waiting for what was done. */
  acted(): void;
}

export function createCluster(parts: ClusterParts): Cluster {
  const { roles, machines, network, now, sleep, traffic, acted } = parts;
  const nodes = [...machines.keys()];
  const hostOf = (node: NodeId): Machine => {
    const machine = machines.get(node);
    assert(machine !== undefined, () => `there is no node ${node} among ${nodes.join(' ')}`);
    return machine;
  };
  const hostsOf = (ids: readonly NodeId[]): Machine[] => [...new Set(ids)].map(hostOf);

  /** A fault may take its time here; healing it does so once. */
  const injectOne = async (apply: () => Work, heal: () => Work): Promise<ActiveFault> => {
    const evidence = await apply();
    acted();
    let healed: Promise<Evidence> | undefined;
    return {
      evidence,
      async heal() {
        healed ??= Promise.resolve(heal());
        const proof = await healed;
        acted();
        return proof;
      },
    };
  };
  const injectEach = (
    ids: readonly NodeId[],
    apply: (machine: Machine) => Work,
    heal: (machine: Machine) => Work,
  ): Promise<ActiveFault> => {
    const hit = hostsOf(ids);
    const each = async (action: (machine: Machine) => Work): Promise<Evidence> =>
      together(
        await Promise.all(
          hit.map(async (machine) => {
            const evidence = await action(machine);
            return { ...evidence, how: `${machine.id}: ${evidence.how}` };
          }),
        ),
      );
    return injectOne(
      () => each(apply),
      () => each(heal),
    );
  };
  const injector: Injector<Machine> = {
    hostOf,
    hostsOf,
    injure: (_what, apply, heal) => injectOne(apply, heal),
    injureEach: (_what, ids, apply, heal) => injectEach(ids, apply, heal),
  };

  const ending =
    (how: 'SIGKILL' | 'SIGTERM', then?: (machine: Machine) => string) =>
    ({ nodes: struck }: { readonly nodes: readonly NodeId[] }) =>
      injectEach(
        struck,
        async (machine) => {
          const told = await machine.down(how);
          return { took: !machine.up(), how: `${told}${then?.(machine) ?? ''}` };
        },
        (machine) => machine.release(),
      );
  const { injure } = injector;
  const toServices = networkFaults({ ...endsOf(machines), injure, injureEach: refuse }, parts.services);
  const table: FaultTable = {
    ...networkFaults(injector, network),
    kill: ending('SIGKILL'),
    stop: ending('SIGTERM'),
    wipe: ending('SIGKILL', (machine) => {
      machine.wipe();
      return ', and its folder is empty';
    }),
    pause: ({ nodes: struck }) =>
      injectEach(
        struck,
        async (machine) => {
          const signalled = machine.pause();
          const state = await settledState(machine, 'T', sleep);
          const seen = state === undefined ? 'SIGSTOP was sent' : `its process is in the state ${state}`;
          return { took: signalled && (state ?? 'T') === 'T', how: seen };
        },
        async (machine) => {
          const signalled = machine.resume();
          const goesOn = !machine.paused();
          return { took: signalled, how: goesOn ? 'SIGCONT was sent' : 'another fault still pauses it' };
        },
      ),
  };
  const inject = injectFrom(table, lacking);

  return {
    world: 'process',
    nodes,
    roles,
    can: means,
    cannot: lacking,
    now,
    sleep,
    async inspect(node) {
      const machine = hostOf(node);
      if (!machine.up() || machine.paused()) return undefined;
      const { sent, received } = traffic(node);
      return {
        state: { process: machine.process()?.id ?? null, life: machine.incarnation() },
        metrics: { messages_sent: sent, messages_received: received },
      };
    },
    inject,
    ...methodsOf(inject),
    services: { names: serviceNames, inject: injectFrom(toServices, lacking) },
    hub: parts.hub,
    // No fault that processes die of can be had here.
    restart: async () => undefined,
    trap: refuse,
    tearWrite: refuse,
  };
}

const refuse = async (): Promise<never> => {
  throw new Error(`this cannot be done here: ${cannotAll}`);
};

/** Nodes and services, as the network between them knows them. */
function endsOf(machines: ReadonlyMap<NodeId, Machine>): Pick<Injector<Wired>, 'hostOf' | 'hostsOf'> {
  const hostOf = (id: string): Wired =>
    machines.get(id) ?? { id, index: machines.size + serviceNames.indexOf(id), resetClients: () => 0 };
  return { hostOf, hostsOf: (ids) => [...new Set(ids)].map(hostOf) };
}

type Work = Evidence | Promise<Evidence>;

/** A signal takes a moment to be heard by every thread. A process that is down has no state, and is as still as can be. */
async function settledState(
  machine: Machine,
  wanted: string,
  sleep: (duration: Nanos) => Promise<void>,
): Promise<string | undefined> {
  for (let round = 0; ; round++) {
    const process = machine.process();
    const state = process === undefined ? undefined : stateOf(process.id);
    if (state === undefined || state === wanted || round === 50) return state;
    await sleep(2_000_000);
  }
}

const wire = 'the simulated network between the processes';
/** What can be done to any program, whatever it is. */
export const means: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ['kill', 'SIGKILL to the process group, and started again'],
  ['stop', 'SIGTERM to the process group, and started again'],
  ['wipe', 'SIGKILL to the process group, and its folder emptied'],
  ['pause', 'SIGSTOP and SIGCONT to the process group'],
  ...(['cut', 'hold', 'reset', 'slow', 'loss', 'duplication', 'reordering', 'bandwidth', 'corruption'] as const).map(
    (capability) => [capability, wire] as const,
  ),
]);

const cannotAll = 'all processes share one machine, whose power, clocks, disks and limits are not touched';
export const lacking: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ...(['power', 'clock', 'drift', ...diskFaultKinds, 'disk-rot', 'crash-point', 'torn-write'] as const).map(
    (capability) => [capability, cannotAll] as const,
  ),
  ...(['cpu', 'memory', 'files'] as const).map((capability) => [capability, cannotAll] as const),
  ['connections', 'processes are spoken to by standard input, and have no connections to run out of'],
  ['upgrade', 'a program is no image'],
  ['control', "the Maelstrom protocol has no operator's commands"],
  ['membership', 'the Maelstrom protocol tells nodes once, at the start, who belongs to the cluster'],
]);
