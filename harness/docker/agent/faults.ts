/**
 * The faults themselves: what stands is kept as leases, and each change is carried to the nodes and then proven. Each kind
 * of fault has a file of its own; here they come together.
 */
import type { Corruption } from '../../core/faults/cluster.ts';
import type { Evidence, NodeId } from '../../core/model/types.ts';
import { createClocks } from './clock/clocks.ts';
import { createAgentContext } from './context.ts';
import { createDiskFaults } from './disk/failing-disks.ts';
import { canaryIsGone, cutPower, imageOf, isDark, makeDisk, removeDisk } from './disk/power.ts';
import { damage, empty, onceMountable, withData } from './disk/storage.ts';
import { holdSync } from './disk/syncs.ts';
import { isWritten, putBackPart, rememberWritten, type Written } from './disk/torn-write.ts';
import type { Journal } from './journal.ts';
import { createLife } from './life.ts';
import { createLimits } from './limits.ts';
import { countConnections, findListeners } from './network/connections.ts';
import { breakConnections } from './network/reset.ts';
import { createTraffic } from './network/traffic.ts';
import { family, unlessGone } from './processes.ts';
import type { AgentRequest, Fault, Lease, Listener, NodePlace } from './protocol.ts';
import type { EngineCall } from './removal.ts';
import { reason } from './tool-errors.ts';

type LaneName = 'packets' | 'machines' | 'both';

export interface Faults {
  /** With what a request must not overlap. */
  laneOf(request: AgentRequest): LaneName;
  adopt(nodes: Readonly<Record<NodeId, NodePlace>>): Promise<void>;
  inject(lease: number, fault: Fault): Promise<Evidence>;
  heal(lease: number): Promise<Evidence>;
  kill(node: NodeId): Promise<Evidence>;
  wipe(node: NodeId, folder: string): Promise<Evidence>;
  corrupt(node: NodeId, folder: string, corruption: Corruption): Promise<Evidence>;
  reset(nodes: readonly NodeId[]): Promise<Evidence>;
  connections(node: NodeId, port: number): Promise<number>;
  listeners(node: NodeId): Promise<readonly Listener[]>;
  disk(node: NodeId, megabytes: number, files?: number): Promise<string>;
  powerCut(node: NodeId, folder: string): Promise<Evidence>;
  awaitWrite(node: NodeId, folder: string): Promise<Evidence>;
  tearWrite(node: NodeId, folder: string): Promise<Evidence>;
  tornWrite(node: NodeId, folder: string): Promise<Evidence>;
  powerRestored(node: NodeId, folder: string): Promise<Evidence>;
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
  const life = createLife(context);
  const diskFaults = createDiskFaults(context);
  const limits = createLimits(context);

  const carry = async (lease: Exclude<Lease, { kind: 'disk' }>): Promise<Evidence> => {
    switch (lease.kind) {
      case 'cut':
      case 'hold':
      case 'disturb':
        return traffic.inject(lease);
      case 'pause':
        return life.pause(lease.nodes);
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
        return traffic.heal(lease);
      case 'pause':
        return life.resume(lease.nodes);
      case 'clock':
      case 'drift':
        return clocks.apply(lease.node);
      case 'disk-fault':
        return diskFaults.heal(lease);
      case 'files':
        return limits.apply(lease.nodes);
      case 'disk':
        await removeDisk(lease.image);
        return { took: true, how: `the disk of ${lease.node} is gone` };
    }
  };

  const heal = async (id: number): Promise<Evidence> => {
    const lease = journal.standing().get(id);
    if (lease === undefined) return { took: true, how: 'was healed already' };
    // The lease ends first: what then applies is what the remaining ones say.
    journal.end(id);
    return undo(lease);
  };

  const killWith = async (
    node: NodeId,
    folder: string,
    action: (place: string) => Promise<Evidence>,
  ): Promise<Evidence> => {
    const work = (pid: number | undefined) => withData(context, node, pid, folder, action);
    const atRest = async (why: string): Promise<Evidence> => {
      const evidence = await work(undefined);
      return { ...evidence, how: `${node} ${why}, ${evidence.how}` };
    };
    if ((await pidOf(node)) === undefined) return atRest('did not run');
    try {
      return await life.kill(node, work);
    } catch {
      // It had just died by itself and showed nobody its disk; what else may be wrong, the second attempt says.
      return atRest('had just ended');
    }
  };

  const powerCut = async (node: NodeId, folder: string, before?: (place: string) => unknown): Promise<Evidence> => {
    const pid = await pidOf(node);
    const cut = unlessGone(pid, () =>
      life.kill(node, async (running) => {
        const place = `/proc/${running}/root${folder}`;
        before?.(place);
        await cutPower(place);
        const dark = isDark(place);
        return { took: dark, how: `its disk ${dark ? 'refuses to write' : 'still writes'}` };
      }),
    );
    return (await cut) ?? { took: true, how: `${node} had just ended` };
  };
  /** What nodes had written when their power was cut, until a part of it is put back. */
  const written = new Map<NodeId, Written>();

  return {
    async adopt(places) {
      context.adopt(places);
      await traffic.adopt();
    },
    laneOf(request) {
      const of = (kind: Lease['kind'] | undefined): LaneName =>
        kind === 'cut' || kind === 'hold' || kind === 'disturb' ? 'packets' : 'machines';
      switch (request.do) {
        case 'restarted':
        case 'adopt':
        case 'finish':
          return 'both';
        case 'reset':
          return 'packets';
        case 'inject':
          return of(request.fault.kind);
        case 'heal':
          return of(journal.standing().get(request.lease)?.kind);
        default:
          return 'machines';
      }
    },
    async inject(id, fault) {
      const lease = fault.kind === 'drift' ? { ...fault, since: clocks.now() } : fault;
      journal.begin(id, lease);
      return carry(lease);
    },
    heal,
    kill: (node) => life.kill(node),
    wipe: (node, folder) => killWith(node, folder, empty),
    corrupt: (node, folder, corruption) => killWith(node, folder, (place) => damage(place, corruption)),
    async reset(nodes) {
      const places = await running(nodes);
      const parts = await Promise.all(
        places.map(async ({ id, pid }) => {
          const reset = await unlessGone(pid, () => breakConnections(['nsenter', '-t', String(pid), '-n']));
          if (reset === undefined) return { took: true, how: `${id} has ended, and its connections with it` };
          const { broken, proven } = reset;
          const how = `${id}: ${broken} connections were reset, and ${proven ? 'so was one of our own' : 'one of our own lives on'}`;
          return { took: proven, how };
        }),
      );
      if (parts.length === 0) return { took: true, how: `${nodes.join(' ')}: nothing runs that could be connected` };
      return { took: parts.every(({ took }) => took), how: parts.map(({ how }) => how).join(', ') };
    },
    async connections(node, port) {
      const pid = await pidOf(node);
      return pid === undefined ? 0 : countConnections(pid, port);
    },
    async listeners(node) {
      const pid = await pidOf(node);
      return pid === undefined ? [] : findListeners(pid);
    },
    async disk(node, megabytes, files) {
      const image = imageOf(run, node);
      // The device is not known yet; the image is what finds it again.
      journal.begin(diskLease++, { kind: 'disk', node, image, device: '' });
      return (await makeDisk(image, megabytes, files)).device;
    },
    powerCut,
    async awaitWrite(node, folder) {
      const pid = await pidOf(node);
      const writes = pid !== undefined && (await unlessGone(pid, () => isWritten(`/proc/${pid}/root${folder}`)));
      return { took: writes === true, how: `${node} ${writes === true ? 'writes' : 'writes nothing'}` };
    },
    async tearWrite(node, folder) {
      const pid = await pidOf(node);
      written.delete(node);
      const held = pid === undefined ? undefined : await holdSync(family(pid));
      try {
        return await powerCut(node, folder, (place) => written.set(node, rememberWritten(place)));
      } finally {
        await held?.stop();
      }
    },
    async tornWrite(node, folder) {
      const last = written.get(node) ?? [];
      written.delete(node);
      const evidence = await onceMountable(() =>
        withData(context, node, undefined, folder, async (place) => putBackPart(place, last)),
      );
      return { ...evidence, how: `${node}: ${evidence.how}` };
    },
    async powerRestored(node, folder) {
      const pid = await pidOf(node);
      if (pid === undefined) return { took: false, how: `${node} does not run` };
      const gone = canaryIsGone(`/proc/${pid}/root${folder}`);
      // It may be there: a sync of the node's own between the writing and the cut carries it along in the same journal
      // transaction. That the disk refused to write is the proof of the cut; this only tells what it cost.
      return {
        took: true,
        how: `${node}: a file written without sync just before the cut is ${gone ? 'gone' : 'still there'}`,
      };
    },
    async restarted(node) {
      const [place] = await running([node]);
      // It has ended again already, by itself or by another fault.
      if (place === undefined) return;
      await traffic.restarted(place);
      await clocks.restarted(node);
      await limits.restarted(node);
      await diskFaults.restarted(node);
      await life.restarted(node);
    },
    async healAll() {
      for (const [id, lease] of [...journal.standing()]) {
        if (lease.kind === 'disk') continue;
        // One that cannot be healed must not keep us from the others; its container is removed anyway.
        await heal(id).catch((error: unknown) => process.stderr.write(`lease ${id}: ${reason(error)}\n`));
      }
    },
    async removeDisks() {
      for (const [id, lease] of [...journal.standing()]) if (lease.kind === 'disk') await heal(id);
    },
  };
}
