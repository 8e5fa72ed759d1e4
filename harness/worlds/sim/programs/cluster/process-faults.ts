/** Faults of programs' processes and disks. They mean what they mean on containers: a heal waits until the node responds. */
import type { ActiveFault, Cluster } from '#harness/core/faults/cluster';
import type { Corruption, FaultTable } from '#harness/core/faults/faults';
import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { Evidence, NodeId } from '#harness/core/model/types';
import { defaultStopTimeout } from '#harness/worlds/common/exit-event';
import { syncingAfterHeal } from '#harness/worlds/common/start-up/first-start';
import { diskFaultKinds, diskFaults } from '../../disk/disk-faults.ts';
import { combineEvidence, type Injector } from '../../injector.ts';
import { processFaults, release } from '../../process-faults.ts';
import type { ProgramHost } from '../host.ts';
import type { Clients } from './clients.ts';
import { filesToDamage, spareOtherFiles } from './data-files.ts';
import type { Service } from './service.ts';

const responseTimeout = seconds(30);

/** The faults that need the simulated disk. */
export const simulatedDiskFaults = ['power', 'torn-write', 'crash-point', 'disk-rot', ...diskFaultKinds] as const;

export const whyNoDisk = ({ id, program }: ProgramHost): string =>
  `${id} runs ${program.description}, whose files are not on the simulated disk`;

export function syncDisk({ disk }: ProgramHost): void {
  for (const file of disk.list()) disk.settle(file);
  disk.settleDirectory();
}

interface Parts extends Pick<Cluster, 'inspect'> {
  readonly injector: Injector<ProgramHost>;
  readonly clients: Clients;
  /** See `WorldOptions`. */
  readonly checksLosses: boolean;
  serviceOf(id: NodeId): Service;
}

interface OnNodes {
  readonly nodes: readonly NodeId[];
}

export function programFaults(parts: Parts): FaultTable & Pick<Cluster, 'restart'> {
  const { injector } = parts;
  const filesOf = ({ id }: ProgramHost, corruption: Corruption): string[] =>
    filesToDamage(parts.serviceOf(id), corruption);
  const {
    kill,
    pause,
    power,
    restart,
    'disk-rot': rot,
  } = processFaults(injector, filesOf, ({ id }) => spareOtherFiles(parts.serviceOf(id)));

  const awaitingRecovery =
    <Fault extends OnNodes>(inject: (fault: Fault) => Promise<ActiveFault>) =>
    async (fault: Fault): Promise<ActiveFault> => {
      const { evidence, heal } = await inject(fault);
      let healed: Promise<Evidence> | undefined;
      return {
        evidence,
        heal: () => (healed ??= heal().then((started) => withResponses(started, fault.nodes, parts))),
      };
    };

  const onSimulatedDisks =
    <Fault extends OnNodes>(inject: (fault: Fault) => Promise<ActiveFault>) =>
    async (fault: Fault): Promise<ActiveFault> => {
      const others = injector.hostsOf(fault.nodes).filter(({ program }) => program.storage !== undefined);
      const skipped = others.map((host): Evidence => ({ took: false, nothingToDo: true, how: whyNoDisk(host) }));
      const nodes = fault.nodes.filter((node) => !others.some(({ id }) => id === node));
      if (nodes.length === 0) {
        return { evidence: combineEvidence(skipped), heal: async () => ({ took: true, how: 'nothing to heal' }) };
      }
      const active = await inject({ ...fault, nodes });
      return { ...active, evidence: combineEvidence([active.evidence, ...skipped]) };
    };

  let mayTear = !parts.checksLosses;
  const cutPower: typeof power = (fault) => {
    const cut = mayTear ? fault : { ...fault, tears: false as const };
    mayTear = true;
    return power(cut);
  };

  const wipe = (host: ProgramHost): Evidence => {
    host.holdDown('killed');
    host.disk.wipe();
    host.program.storage?.wipe();
    return { took: !host.up(), how: 'killed, and its data deleted' };
  };

  const disks = Object.entries(diskFaults(injector)) as [string, (fault: OnNodes) => Promise<ActiveFault>][];
  return {
    ...Object.fromEntries(disks.map(([kind, inject]) => [kind, onSimulatedDisks(inject)])),
    pause,
    kill: awaitingRecovery(kill),
    stop: awaitingRecovery(({ nodes }) => stop(nodes, parts)),
    wipe: syncingAfterHeal(
      awaitingRecovery(({ nodes }) => injector.activateEach('wipe', nodes, wipe, release)),
      async (nodes) =>
        injector
          .hostsOf(nodes)
          .filter((host) => host.up())
          .forEach(syncDisk),
    ),
    power: onSimulatedDisks(awaitingRecovery(cutPower)),
    'disk-rot': onSimulatedDisks(awaitingRecovery(rot)),
    async restart(nodes) {
      const dead = nodes.filter((id) => !parts.serviceOf(id).alive() && !injector.hostOf(id).heldDown());
      const started = await restart(dead);
      return started && withResponses(started, dead, parts);
    },
  };
}

/** Sends the stop signal, and kills the processes that are still running after their stop timeout. */
async function stop(nodes: readonly NodeId[], { injector, clients, serviceOf }: Parts): Promise<ActiveFault> {
  const running = injector.hostsOf(nodes).filter((host) => host.up());
  const signalOf = (id: NodeId): string => serviceOf(id).setting.stopSignal ?? 'SIGTERM';
  const ask = (host: ProgramHost): Evidence => {
    host.askToStop(signalOf(host.id));
    return { took: true, how: '' };
  };
  const { heal } = await injector.activateEach('stop', nodes, ask, release);
  const began = clients.now();
  const untilStopped = async (host: ProgramHost): Promise<Evidence> => {
    const { id } = host;
    if (!running.includes(host)) return { took: true, how: `${id} was not running` };
    const deadline = began + (serviceOf(id).setting.stopTimeout ?? defaultStopTimeout);
    while (host.up() && clients.now() < deadline) {
      await clients.sleep(Math.min(deadline - clients.now(), clients.pollInterval(clients.now() - began)));
    }
    if (host.up()) serviceOf(id).noteForcedStop();
    await clients.act(`stop timeout ${id}`, () => {
      host.holdDown('stopped');
      host.releaseDown();
    });
    const outcome = host.lastStatus === undefined ? 'was killed after' : `exited with ${host.lastStatus} within`;
    const how = `${id}: received ${signalOf(id)} and ${outcome} ${formatDuration(clients.now() - began)}`;
    return { took: !host.up(), how };
  };
  return { evidence: combineEvidence(await Promise.all(injector.hostsOf(nodes).map(untilStopped))), heal };
}

/** Waits until the nodes that have started respond. One that does not is left to the checkers. */
async function withResponses(started: Evidence, nodes: readonly NodeId[], parts: Parts): Promise<Evidence> {
  const { clients, inspect, serviceOf } = parts;
  const began = clients.now();
  const waited = () => clients.now() - began;
  const responseOf = async (id: NodeId): Promise<string[]> => {
    const service = serviceOf(id);
    for (; waited() < responseTimeout; await clients.sleep(clients.pollInterval(waited()))) {
      if (service.host.heldDown() || service.host.paused()) return [];
      if (!service.alive()) return [`${id} exited again: ${service.lastOutput()}`];
      if ((await inspect(id)) !== undefined) return [`${id} responding after ${formatDuration(waited())}`];
    }
    return [`${id} did not respond within ${formatDuration(responseTimeout)}`];
  };
  const responses = await Promise.all([...new Set(nodes)].map(responseOf));
  return { ...started, how: [started.how, ...responses.flat()].join('; ') };
}
