/** Applies the active disk leases to running nodes: full, read-only, slow and failing disks. */
import { sumBy } from 'es-toolkit';
import type { DiskFault } from '#harness/core/faults/cluster';
import { formatCount, formatDuration, percent } from '#harness/core/measure/format';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { AgentContext } from '../context.ts';
import { containerPids, isGone, stateOf, unlessGone } from '../processes.ts';
import type { Lease } from '../protocol.ts';
import { diskFaults, faultOf } from './disk-faults.ts';
import { drain, fill, setReadOnly, withData } from './storage.ts';
import { type SyncTracer, traceSyncs } from './syncs.ts';

export type DiskFaultLease = Extract<Lease, { kind: 'disk-fault' }>;

export interface DiskFaults {
  inject(fault: DiskFaultLease): Promise<Evidence>;
  /** Call after the lease has ended. */
  heal(fault: DiskFaultLease): Promise<Evidence>;
  restarted(node: NodeId): Promise<void>;
}

export function createDiskFaults(context: AgentContext): DiskFaults {
  const { leases, pidOf } = context;
  const tracers = new Map<NodeId, { readonly pid: number; readonly tracer: SyncTracer }>();

  const activeLeases = (node: NodeId): DiskFaultLease[] =>
    leases('disk-fault').filter(({ nodes }) => nodes.includes(node));
  const faultsOf = (node: NodeId): DiskFault[] => activeLeases(node).map(({ disk }) => disk);

  /** Starts, updates or stops the node's sync tracer according to the active leases. */
  const trace = async (node: NodeId): Promise<Evidence> => {
    const faults = faultsOf(node);
    const delay = sumBy(faults, (disk) => faultOf(disk).delay?.(disk) ?? 0);
    const overrides = faults.flatMap((disk) => faultOf(disk).overrides?.(disk) ?? []);
    const policy = { delay, overrides, metadata: faults.some((disk) => disk.kind === 'disk-slow' && disk.metadata) };
    const idle = delay === 0 && overrides.length === 0;
    const pid = await pidOf(node);
    const known = tracers.get(node);
    if (pid === undefined || idle || known?.pid !== pid) {
      await known?.tracer.stop();
      tracers.delete(node);
    }
    if (idle) return { took: true, how: `${node}: its syncs are no longer intercepted` };
    if (pid === undefined)
      return { took: true, how: `${node} is not running; its syncs will be intercepted when it starts` };
    const tracer = tracers.get(node)?.tracer ?? (await traceSyncs(containerPids(pid), policy));
    tracers.set(node, { pid, tracer });
    const { threads } = await tracer.handle(policy);
    const actions = [
      ...(delay > 0 ? [Number.isFinite(delay) ? `is delayed by ${formatDuration(delay * 1e9)}` : 'hangs'] : []),
      ...overrides.map(({ share, how }) => `${how} in ${percent(share)} of cases`),
    ];
    if (threads === 0 && isGone(stateOf(pid)))
      return { took: true, how: `${node} has exited; its syncs will be intercepted when it starts` };
    return { took: threads > 0, how: `${node}: each sync of ${threads} traced threads ${actions.join(' and ')}` };
  };

  const forEachNode = async (
    nodes: readonly NodeId[],
    action: (node: NodeId) => Promise<Evidence>,
  ): Promise<Evidence> => {
    const parts: Evidence[] = [];
    // Sequential, because all nodes use the same mount point.
    for (const node of new Set(nodes)) parts.push(await action(node));
    return { took: parts.every(({ took }) => took), how: parts.map(({ how }) => how).join(', ') };
  };

  /** If the node exits meanwhile, the fault is applied when it restarts. */
  const apply = async (node: NodeId, folder: string, kind: DiskFault['kind']): Promise<Evidence> => {
    const pid = await pidOf(node);
    const done = await unlessGone(pid, () => applyTo(node, pid, folder, kind));
    return done ?? { took: true, how: `${node} has exited; its disk will be updated when it starts` };
  };

  const applyTo = async (
    node: NodeId,
    pid: number | undefined,
    folder: string,
    kind: DiskFault['kind'],
  ): Promise<Evidence> => {
    if (diskFaults[kind].needs === 'tracer') return trace(node);
    const isActive = faultsOf(node).some((disk) => disk.kind === kind);
    if (kind === 'disk-full') {
      const action = (at: number | undefined) => withData(context, node, at, folder, isActive ? fill : drain);
      let done = await action(pid);
      // The disk of an exited process is no longer visible through /proc, so access it directly.
      if (pid !== undefined && isGone(stateOf(pid))) done = await action(undefined);
      const { took, how } = done;
      return { took, how: `${node}: ${how}` };
    }
    // The engine mounts the disk as writable again when the node starts.
    if (pid === undefined) {
      return {
        took: true,
        how: `${node} is not running; its disk will be ${isActive ? 'read-only' : 'writable'} when it starts`,
      };
    }
    const { took, how } = await withData(context, node, pid, folder, (place) =>
      setReadOnly(context, node, place, isActive),
    );
    // The disk of an exited process is no longer visible through /proc.
    return took || !isGone(stateOf(pid))
      ? { took, how: `${node}: ${how}` }
      : {
          took: true,
          how: `${node} has exited; its disk will be ${isActive ? 'read-only' : 'writable'} when it starts`,
        };
  };

  return {
    inject: ({ nodes, folder, disk }) => forEachNode(nodes, (node) => apply(node, folder, disk.kind)),
    async heal({ nodes, folder, disk }) {
      let affected = 0;
      const counted = await Promise.all(
        [...new Set(nodes)].map(async (node) => {
          const known = tracers.get(node);
          if (known === undefined || faultOf(disk).needs !== 'tracer') return '';
          const policy = { delay: 0, overrides: [] };
          const counts = await known.tracer.handle(policy).catch(() => undefined);
          if (counts === undefined) return '';
          affected += counts.syncs;
          const empty =
            counts.empty === 0 ? '' : `, ${formatCount(counts.empty)} succeeded without saving the lost data`;
          return `; ${node}: ${formatCount(counts.syncs)} syncs intercepted, ${formatCount(counts.refused)} skipped${empty}`;
        }),
      );
      const { took, how } = await forEachNode(nodes, (node) => apply(node, folder, disk.kind));
      return { took, how: `${how}${counted.join('')}`, ...(disk.kind === 'disk-slow' && disk.hangs && { affected }) };
    },
    async restarted(node) {
      const kinds = new Map(activeLeases(node).map(({ disk, folder }) => [disk.kind, folder]));
      for (const [kind, folder] of kinds) await apply(node, folder, kind);
    },
  };
}
