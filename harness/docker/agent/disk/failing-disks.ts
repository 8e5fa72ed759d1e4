/** Disks that misbehave under running processes, as the leases say: full, read-only, slow, failing. */
import type { DiskFault } from '../../../core/faults/cluster.ts';
import type { Evidence, NodeId } from '../../../core/model/types.ts';
import type { AgentContext } from '../context.ts';
import { family, isGone, stateOf, unlessGone } from '../processes.ts';
import type { Lease } from '../protocol.ts';
import { diskFaults, faultOf } from './disk-faults.ts';
import { drain, fill, setReadOnly, withData } from './storage.ts';
import { type SyncTracer, traceSyncs } from './syncs.ts';

export type DiskFaultLease = Extract<Lease, { kind: 'disk-fault' }>;

export interface DiskFaults {
  inject(fault: DiskFaultLease): Promise<Evidence>;
  /** After its lease has ended. */
  heal(fault: DiskFaultLease): Promise<Evidence>;
  restarted(node: NodeId): Promise<void>;
}

export function createDiskFaults(context: AgentContext): DiskFaults {
  const { leases, pidOf } = context;
  const tracers = new Map<NodeId, { readonly pid: number; readonly tracer: SyncTracer }>();

  const standing = (node: NodeId): DiskFaultLease[] => leases('disk-fault').filter(({ nodes }) => nodes.includes(node));
  const faultsOf = (node: NodeId): DiskFault[] => standing(node).map(({ disk }) => disk);

  /** Brings the tracer of a node's syncs to what stands. */
  const trace = async (node: NodeId): Promise<Evidence> => {
    const faults = faultsOf(node);
    const delay = faults.reduce((sum, disk) => sum + (faultOf(disk).delay?.(disk) ?? 0), 0);
    const instead = faults.flatMap((disk) => faultOf(disk).instead?.(disk) ?? []);
    const handling = { delay, instead };
    const idle = delay === 0 && instead.length === 0;
    const pid = await pidOf(node);
    const known = tracers.get(node);
    if (pid === undefined || idle || known?.pid !== pid) {
      await known?.tracer.stop();
      tracers.delete(node);
    }
    if (idle) return { took: true, how: `${node}: nothing stands between it and its disk` };
    if (pid === undefined) return { took: true, how: `${node} does not run; its syncs are met when it does` };
    const tracer = tracers.get(node)?.tracer ?? (await traceSyncs(family(pid), handling));
    tracers.set(node, { pid, tracer });
    const { threads } = await tracer.handle(handling);
    const actions = [
      ...(delay > 0 ? [`waits for ${(delay * 1000).toFixed(0)} ms`] : []),
      ...instead.map(({ share, how }) => `${how} in ${Math.round(share * 100)} % of cases`),
    ];
    if (threads === 0 && isGone(stateOf(pid)))
      return { took: true, how: `${node} has ended; its syncs are met when it starts` };
    return { took: threads > 0, how: `${node}: each sync of ${threads} traced threads ${actions.join(' and ')}` };
  };

  const each = async (nodes: readonly NodeId[], action: (node: NodeId) => Promise<Evidence>): Promise<Evidence> => {
    const parts: Evidence[] = [];
    // One after the other: they share a place to mount.
    for (const node of new Set(nodes)) parts.push(await action(node));
    return { took: parts.every(({ took }) => took), how: parts.map(({ how }) => how).join(', ') };
  };

  /** What dies meanwhile has it put upon when it starts again. */
  const apply = async (node: NodeId, folder: string, kind: DiskFault['kind']): Promise<Evidence> => {
    const pid = await pidOf(node);
    const done = await unlessGone(pid, () => applyTo(node, pid, folder, kind));
    return done ?? { took: true, how: `${node} has ended; its disk is seen to when it starts` };
  };

  const applyTo = async (
    node: NodeId,
    pid: number | undefined,
    folder: string,
    kind: DiskFault['kind'],
  ): Promise<Evidence> => {
    if (diskFaults[kind].needs === 'tracer') return trace(node);
    const stands = faultsOf(node).some((disk) => disk.kind === kind);
    if (kind === 'disk-full') {
      const action = (at: number | undefined) => withData(context, node, at, folder, stands ? fill : drain);
      let done = await action(pid);
      // Whoever has died meanwhile shows nobody its disk, but the disk is where it was.
      if (pid !== undefined && isGone(stateOf(pid))) done = await action(undefined);
      const { took, how } = done;
      return { took, how: `${node}: ${how}` };
    }
    // The engine mounts it anew, and writable, when the node starts.
    if (pid === undefined) {
      return { took: true, how: `${node} does not run; its disk is ${stands ? 'read-only' : 'writable'} when it does` };
    }
    const { took, how } = await withData(context, node, pid, folder, (place) =>
      setReadOnly(context, node, place, stands),
    );
    // Whoever has died meanwhile shows nobody its disk.
    return took || !isGone(stateOf(pid))
      ? { took, how: `${node}: ${how}` }
      : { took: true, how: `${node} has ended; its disk is ${stands ? 'read-only' : 'writable'} when it starts` };
  };

  return {
    inject: ({ nodes, folder, disk }) => each(nodes, (node) => apply(node, folder, disk.kind)),
    async heal({ nodes, folder, disk }) {
      const counted = await Promise.all(
        [...new Set(nodes)].map(async (node) => {
          const known = tracers.get(node);
          if (known === undefined || faultOf(disk).needs !== 'tracer') return '';
          const handling = { delay: 0, instead: [] };
          const counts = await known.tracer.handle(handling).catch(() => undefined);
          return counts === undefined
            ? ''
            : `; ${node}: ${counts.syncs} syncs were met, ${counts.refused} of them not done${counts.empty === 0 ? '' : `, ${counts.empty} after those had nothing left to save`}`;
        }),
      );
      const { took, how } = await each(nodes, (node) => apply(node, folder, disk.kind));
      return { took, how: `${how}${counted.join('')}` };
    },
    async restarted(node) {
      const kinds = new Map(standing(node).map(({ disk, folder }) => [disk.kind, folder]));
      for (const [kind, folder] of kinds) await apply(node, folder, kind);
    },
  };
}
