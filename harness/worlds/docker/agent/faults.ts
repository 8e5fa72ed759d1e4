/**
 * Dispatches the agent's requests to the fault modules. Active faults are kept as leases, and each change is applied to
 * the nodes and then verified.
 */
import type { Corruption } from '#harness/core/faults/cluster';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { OpenPort } from '../../common/start-up/model.ts';
import { createClocks } from './clock/clocks.ts';
import { type AgentContext, createAgentContext, mainProcess } from './context.ts';
import { createDiskFaults } from './disk/failing-disks.ts';
import { imageOf, makeDisk, removeDisk } from './disk/power.ts';
import { createPowerFaults, type PowerFaults } from './disk/power-faults.ts';
import { damage, empty, withData } from './disk/storage.ts';
import { type ExaminedInside, examineInside } from './examination.ts';
import type { Journal } from './journal.ts';
import { createLimits } from './limits.ts';
import { countConnections, findListeners } from './network/connections.ts';
import { breakConnections } from './network/reset.ts';
import { createTraffic, type Traffic } from './network/traffic.ts';
import { createProcessControl, type ProcessControl } from './process-control.ts';
import { unlessGone } from './processes.ts';
import type { AgentRequest, Fault, Lease, NodeLocation } from './protocol.ts';
import type { EngineCall } from './removal.ts';
import { reason } from './tool-errors.ts';

type LaneName = 'packets' | 'machines' | 'both' | 'none';

export interface Faults extends PowerFaults {
  /** The queue in which a request must wait, so that it does not overlap with conflicting requests. */
  laneOf(request: AgentRequest): LaneName;
  adopt(nodes: Readonly<Record<NodeId, NodeLocation>>): Promise<void>;
  watch(helpers: Readonly<Record<NodeId, NodeLocation>>): Promise<void>;
  links: Traffic['links'];
  releasePackets: Traffic['release'];
  probe: Traffic['probe'];
  pidOf: AgentContext['pidOf'];
  locationOf: AgentContext['locationOf'];
  inject(lease: number, fault: Fault): Promise<Evidence>;
  heal(lease: number): Promise<Evidence>;
  kill(node: NodeId): Promise<Evidence>;
  listProcesses: ProcessControl['list'];
  killProcess: ProcessControl['killOne'];
  wipe(node: NodeId, folder: string): Promise<Evidence>;
  corrupt(node: NodeId, folder: string, corruption: Corruption): Promise<Evidence>;
  reset(nodes: readonly NodeId[], peers: readonly NodeId[] | undefined): Promise<Evidence>;
  connections(node: NodeId, port: number): Promise<number>;
  listeners(container: string): Promise<readonly OpenPort[]>;
  examineContainer(container: string): Promise<ExaminedInside>;
  disk(node: NodeId, megabytes: number, files?: number): Promise<string>;
  restarted(node: NodeId): Promise<void>;
  healAll(): Promise<void>;
  removeDisks(): Promise<void>;
}

export function createFaults({ run, call, journal }: { run: string; call: EngineCall; journal: Journal }): Faults {
  let diskLease = 1_000_000_000;
  const context = createAgentContext(run, call, journal);
  const { pidOf, running } = context;
  const traffic = createTraffic(context);
  const clocks = createClocks(context);
  const processes = createProcessControl(context);
  const diskFaults = createDiskFaults(context);
  const limits = createLimits(context);

  const injectLease = async (lease: Exclude<Lease, { kind: 'disk' }>): Promise<Evidence> => {
    switch (lease.kind) {
      case 'cut':
      case 'hold':
      case 'disturb':
      case 'stall':
      case 'dns':
        return traffic.inject(lease);
      case 'pause':
        return processes.pause(lease.nodes);
      case 'pause-process':
        return processes.pauseOne(lease.node, lease.process);
      case 'clock':
      case 'drift':
        return clocks.inject(lease);
      case 'disk-fault':
        return diskFaults.inject(lease);
      case 'files':
        return limits.apply(lease.nodes);
    }
  };

  const undo = async (lease: Lease): Promise<Evidence> => {
    switch (lease.kind) {
      case 'cut':
      case 'hold':
      case 'disturb':
      case 'stall':
      case 'dns':
        return traffic.heal(lease);
      case 'pause':
        return processes.resume(lease.nodes);
      case 'pause-process':
        return processes.resume([lease.node]);
      case 'clock':
      case 'drift':
        return clocks.apply(lease.node);
      case 'disk-fault':
        return diskFaults.heal(lease);
      case 'files':
        return limits.apply(lease.nodes);
      case 'disk':
        await removeDisk(lease.image);
        return { took: true, how: `the disk of ${lease.node} was removed` };
    }
  };

  const heal = async (id: number): Promise<Evidence> => {
    const lease = journal.active().get(id);
    if (lease === undefined) return { took: true, how: 'already healed' };
    // End the lease first, so that only the remaining leases are applied.
    journal.end(id);
    return undo(lease);
  };

  return {
    ...createPowerFaults(context, processes),
    async adopt(places) {
      context.adopt(places);
      await traffic.adopt();
    },
    async watch(helpers) {
      context.adoptHelpers(helpers);
      await traffic.watch();
    },
    links: traffic.links,
    releasePackets: traffic.release,
    probe: traffic.probe,
    pidOf,
    locationOf: context.locationOf,
    laneOf: (request) => laneOf(request, journal),
    async inject(id, fault) {
      const lease = fault.kind === 'drift' ? { ...fault, since: clocks.now() } : fault;
      journal.begin(id, lease);
      return injectLease(lease);
    },
    heal,
    kill: (node) => processes.kill(node),
    listProcesses: processes.list,
    killProcess: processes.killOne,
    wipe: (node, folder) => killAndEdit(context, processes, node, folder, empty),
    corrupt: (node, folder, corruption) =>
      killAndEdit(context, processes, node, folder, (path) => damage(path, corruption)),
    reset: (nodes, peers) => resetConnections(context, nodes, peers),
    async connections(node, port) {
      const pid = await pidOf(node);
      return pid === undefined ? 0 : countConnections(pid, port);
    },
    async listeners(container) {
      const pid = await mainProcess(call, container);
      return pid === undefined ? [] : findListeners(pid);
    },
    examineContainer: async (container) => examineInside(await mainProcess(call, container)),
    async disk(node, megabytes, files) {
      const image = imageOf(run, node);
      // The device is not known yet. Cleanup finds it through the image.
      journal.begin(diskLease++, { kind: 'disk', node, image, device: '' });
      return (await makeDisk(image, megabytes, files)).device;
    },
    async restarted(node) {
      const [place] = await running([node]);
      // The node has already exited again, on its own or because of another fault.
      if (place === undefined) return;
      await traffic.restarted(place);
      await clocks.restarted(node);
      await limits.restarted(node);
      await diskFaults.restarted(node);
      await processes.restarted(node);
    },
    async healAll() {
      for (const [id, lease] of [...journal.active()]) {
        if (lease.kind === 'disk') continue;
        // A lease that cannot be healed must not block the others. Its container is removed anyway.
        await heal(id).catch((error: unknown) => process.stderr.write(`lease ${id}: ${reason(error)}\n`));
      }
    },
    async removeDisks() {
      for (const [id, lease] of [...journal.active()]) if (lease.kind === 'disk') await heal(id);
    },
  };
}

function laneOf(request: AgentRequest, journal: Journal): LaneName {
  const forKind = (kind = ''): LaneName =>
    ['cut', 'hold', 'disturb', 'stall', 'dns'].includes(kind) ? 'packets' : 'machines';
  switch (request.do) {
    case 'restarted':
    case 'adopt':
    case 'watch':
    case 'finish':
      return 'both';
    case 'probe':
    case 'links':
    case 'store':
    case 'capture':
    case 'outside':
    case 'listen':
    case 'flush-calls':
    case 'trap-call':
    case 'disarm-call':
    case 'release-call':
    case 'trap-file':
    case 'hold-files':
    case 'report-sites':
    case 'disarm-file':
    case 'starting':
    case 'note-starts':
    case 'spare-files':
    case 'used-files':
    case 'await-release':
      return 'none';
    case 'reset':
    case 'release-packets':
      return 'packets';
    case 'inject':
      return forKind(request.fault.kind);
    case 'heal':
      return forKind(journal.active().get(request.lease)?.kind);
    default:
      return 'machines';
  }
}

/**
 * Returns the node or lease that a request affects, or undefined if the request must run alone. Requests with different
 * subjects run concurrently, so that faults which are requested together begin together.
 */
export function subjectOf(request: AgentRequest, lane: LaneName): string | undefined {
  switch (request.do) {
    case 'kill':
    case 'power-cut':
    case 'sync-disk':
      return request.node;
    case 'inject':
    case 'heal':
      // `traffic.ts` applies all network leases at once.
      return lane === 'packets' ? String(request.lease) : undefined;
    default:
      return undefined;
  }
}

/** Kills a node and edits its data. The node cannot write between the edit and the kill. */
async function killAndEdit(
  context: AgentContext,
  processes: ProcessControl,
  node: NodeId,
  folder: string,
  edit: (path: string) => Promise<Evidence>,
): Promise<Evidence> {
  const editVia = (pid: number | undefined) => withData(context, node, pid, folder, edit);
  const editWhileDown = async (state: string): Promise<Evidence> => {
    const evidence = await editVia(undefined);
    return { ...evidence, how: `${node} ${state}, ${evidence.how}` };
  };
  if ((await context.pidOf(node)) === undefined) return editWhileDown('was not running');
  try {
    return await processes.kill(node, editVia);
  } catch {
    // If the node has just exited, its disk is not visible through /proc. Any other error recurs in the second attempt.
    return editWhileDown('had just exited');
  }
}

async function resetConnections(
  { running, locationOf }: AgentContext,
  nodes: readonly NodeId[],
  peers: readonly NodeId[] | undefined,
): Promise<Evidence> {
  let affected = 0;
  const parts = await Promise.all(
    (await running(nodes)).map(async ({ id, pid }) => {
      const addresses = peers?.filter((peer) => peer !== id).map((peer) => locationOf(peer).address);
      const reset = await unlessGone(pid, () => breakConnections(['nsenter', '-t', String(pid), '-n'], addresses));
      if (reset === undefined) return { took: true, how: `${id} has exited, which closed its connections` };
      const { broken, proven } = reset;
      affected += broken;
      return {
        took: proven,
        how: `${id}: ${broken} connections were reset, ${proven ? 'as was the test connection' : 'but the test connection survived'}`,
      };
    }),
  );
  if (parts.length === 0) return { took: true, how: `${nodes.join(' ')}: not running, so there are no connections` };
  return { took: parts.every(({ took }) => took), affected, how: parts.map(({ how }) => how).join(', ') };
}
