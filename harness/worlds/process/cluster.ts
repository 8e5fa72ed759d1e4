/**
 * The faults of the process world: signals to process groups, and everything that the simulated network supports. All nodes
 * share one host, so power, clock, disk and resource faults are not available.
 */
import type { ActiveFault, Capability, Cluster } from '../../core/faults/cluster.ts';
import { type FaultTable, injectFrom } from '../../core/faults/faults.ts';
import type { Evidence, Nanos, NodeId } from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';
import { diskFaultKinds } from '../sim/disk/disk-faults.ts';
import { combineEvidence, type Injector } from '../sim/injector.ts';
import { type NetworkNode, networkFaults, trafficOf } from '../sim/network/network-faults.ts';
import { type Machine, stateOf } from './machine.ts';
import type { Router } from './router.ts';
import { serviceNames } from './services.ts';

export interface ClusterParts {
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly router: Router;
  now(): Nanos;
  sleep(duration: Nanos): Promise<void>;
  leader(since?: Nanos, except?: NodeId): NodeId | undefined;
  /** Called after each injection and heal, because the run may be waiting for it. */
  onChange(): void;
}

export function createCluster({ roles, machines, router, now, sleep, leader, onChange }: ClusterParts): Cluster {
  const nodes = [...machines.keys()];
  const hostOf = (node: NodeId): Machine => {
    const machine = machines.get(node);
    assert(machine !== undefined, () => `there is no node ${node} among ${nodes.join(' ')}`);
    return machine;
  };
  const hostsOf = (ids: readonly NodeId[]): Machine[] => [...new Set(ids)].map(hostOf);

  /** Injecting and healing may take real time here. Healing is idempotent. */
  const injectOne = async (apply: () => Work, heal: () => Work): Promise<ActiveFault> => {
    const evidence = await apply();
    onChange();
    let healed: Promise<Evidence> | undefined;
    return {
      evidence,
      async heal() {
        healed ??= Promise.resolve(heal());
        const proof = await healed;
        onChange();
        return proof;
      },
    };
  };
  const injectEach = (
    ids: readonly NodeId[],
    apply: (machine: Machine) => Work,
    heal: (machine: Machine) => Work,
  ): Promise<ActiveFault> => {
    const targets = hostsOf(ids);
    const each = async (action: (machine: Machine) => Work): Promise<Evidence> =>
      combineEvidence(
        await Promise.all(
          targets.map(async (machine) => {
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
    activate: (_what, apply, heal) => injectOne(apply, heal),
    activateEach: (_what, ids, apply, heal) => injectEach(ids, apply, heal),
  };

  const terminate =
    (signal: 'SIGKILL' | 'SIGTERM', then?: (machine: Machine) => string) =>
    ({ nodes: targets }: { readonly nodes: readonly NodeId[] }) =>
      injectEach(
        targets,
        async (machine) => {
          const exit = await machine.down(signal);
          return { took: !machine.up(), how: `${exit}${then?.(machine) ?? ''}` };
        },
        (machine) => machine.release(),
      );
  const { activate } = injector;
  const serviceFaults = networkFaults(
    { ...endpointsOf(machines), activate, activateEach: unsupported },
    router.services,
  );
  const table: FaultTable = {
    ...networkFaults(injector, router.network),
    kill: terminate('SIGKILL'),
    stop: terminate('SIGTERM'),
    wipe: terminate('SIGKILL', (machine) => {
      machine.wipe();
      return ', and its folder is empty';
    }),
    pause: ({ nodes: targets }) =>
      injectEach(
        targets,
        async (machine) => {
          const signaled = machine.pause();
          const state = await settledState(machine, 'T', sleep);
          const how = state === undefined ? 'SIGSTOP was sent' : `its process is in the state ${state}`;
          return { took: signaled && (state ?? 'T') === 'T', how };
        },
        async (machine) => {
          const signaled = machine.resume();
          return { took: signaled, how: machine.paused() ? 'another fault still pauses it' : 'SIGCONT was sent' };
        },
      ),
  };
  const inject = injectFrom(table, unsupportedCapabilities);

  return {
    world: 'process',
    nodes,
    roles,
    can: capabilities,
    cannot: unsupportedCapabilities,
    now,
    sleep,
    async inspect(node) {
      const machine = hostOf(node);
      if (!machine.up() || machine.paused()) return undefined;
      const { sent, received } = router.traffic(node);
      return {
        state: { process: machine.pid() ?? null, life: machine.incarnation() },
        metrics: { messages_sent: sent, messages_received: received },
      };
    },
    inject,
    services: { names: serviceNames, inject: injectFrom(serviceFaults, unsupportedCapabilities) },
    hub: leader,
    links: async () => trafficOf(router.network, nodes),
    // No fault in this world makes a process exit on its own, so there is never one to restart.
    restart: async () => undefined,
    trap: unsupported,
    tearWrite: unsupported,
  };
}

const unsupported = async (): Promise<never> => {
  throw new Error(`not supported in the process world: ${sharedHost}`);
};

/** Looks up nodes and services as endpoints of the network between them. */
function endpointsOf(machines: ReadonlyMap<NodeId, Machine>): Pick<Injector<NetworkNode>, 'hostOf' | 'hostsOf'> {
  const hostOf = (id: string): NetworkNode =>
    machines.get(id) ?? { id, index: machines.size + serviceNames.indexOf(id), resetClients: () => 0 };
  return { hostOf, hostsOf: (ids) => [...new Set(ids)].map(hostOf) };
}

type Work = Evidence | Promise<Evidence>;

/** Waits briefly for the process to reach a state, because a signal takes time to reach every thread. Undefined if it is down. */
async function settledState(
  machine: Machine,
  wanted: string,
  sleep: (duration: Nanos) => Promise<void>,
): Promise<string | undefined> {
  for (let round = 0; ; round++) {
    const pid = machine.pid();
    const state = pid === undefined ? undefined : stateOf(pid);
    if (state === undefined || state === wanted || round === 50) return state;
    await sleep(2_000_000);
  }
}

const simulatedNetwork = 'the simulated network between the processes';
/** The supported faults, each with how it is implemented. */
export const capabilities: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ['kill', 'SIGKILL to the process group, then a restart'],
  ['stop', 'SIGTERM to the process group, then a restart'],
  ['wipe', 'SIGKILL to the process group, then a restart in an empty folder'],
  ['pause', 'SIGSTOP and SIGCONT to the process group'],
  ...(['cut', 'hold', 'reset', 'slow', 'loss', 'duplication', 'reordering', 'bandwidth', 'corruption'] as const).map(
    (capability) => [capability, simulatedNetwork] as const,
  ),
]);

const sharedHost =
  "all processes share one host, and pitchpole does not alter the host's power, clock, disks or limits";
/** The unsupported faults, each with the reason. */
export const unsupportedCapabilities: ReadonlyMap<Capability, string> = new Map<Capability, string>([
  ...(['power', 'clock', 'drift', ...diskFaultKinds, 'disk-rot', 'crash-point', 'torn-write'] as const).map(
    (capability) => [capability, sharedHost] as const,
  ),
  ...(['cpu', 'memory', 'files'] as const).map((capability) => [capability, sharedHost] as const),
  ['connections', 'processes communicate over standard input and output, so they have no connections to exhaust'],
  ['upgrade', 'a program has no container image to replace'],
  ['redelivery', 'the simulator has it only for mechanisms; use `duplicate` instead'],
  ['segment-reset', 'processes communicate over standard input and output, not over TCP'],
  ['lost-answers', 'processes communicate over standard input and output, not over TCP'],
  ['stall', 'processes communicate over standard input and output, not over TCP'],
  ['dns', 'processes communicate over standard input and output, so they look up no names'],
  ['pause-process', 'a node is one process, so use `pause`'],
  ['kill-process', 'a node is one process, so use `kill`'],
  ['control', 'the Maelstrom protocol has no operator commands'],
  ['membership', 'the Maelstrom protocol fixes the membership at startup'],
]);
