/** Holds nodes at a chosen file operation, so that the controller can crash them there. */
import { basename } from 'node:path';
import { pageSize } from '../../../../core/disks/disk.ts';
import type { DiskOperation } from '../../../../core/faults/cluster.ts';
import type { NodeId } from '../../../../core/model/types.ts';
import { originalName } from '../../../../core/util/file-names.ts';
import type { AgentContext } from '../context.ts';
import { containerPids, unlessGone } from '../processes.ts';
import type { AgentEvent, FileTrapRequest } from '../protocol.ts';
import { pathIn } from './decode.ts';
import { type FileCall, type Observer, type Tracing, trace } from './tracer.ts';

export interface CrashTraps {
  arm(request: FileTrapRequest): Promise<void>;
  /** Lets go of what the trap holds. */
  disarm(trap: number): Promise<void>;
  restarted(node: NodeId): Promise<void>;
}

interface Armed extends FileTrapRequest {
  readonly tracings: Map<NodeId, Tracing | undefined>;
  count: number;
}

export function createCrashTraps(pidOf: AgentContext['pidOf'], emit: (event: AgentEvent) => void): CrashTraps {
  const traps = new Map<number, Armed>();

  async function attach(armed: Armed, node: NodeId): Promise<void> {
    const folder = armed.folders[node];
    const pid = await pidOf(node);
    if (folder === undefined || pid === undefined) return;
    await armed.tracings.get(node)?.stop();
    armed.tracings.set(node, await unlessGone(pid, () => trace(containerPids(pid), observerOf(armed, node, folder))));
  }

  const observerOf = (armed: Armed, node: NodeId, folder: string): Observer => ({
    kinds: ['write', 'open', 'truncate', 'rename', 'remove', 'sync'],
    async onCall(call, stopped) {
      const { trap, point } = armed;
      const path = pathIn(folder, call);
      const kind = operationOf(call);
      if (path === undefined || kind === undefined) return;
      if (armed.count >= point.operation) return stopped;
      if (!matches(point, kind, kind === 'sync-directory' ? '' : path)) return;
      const count = ++armed.count;
      if (count < point.operation) return emit({ fileTrap: { trap, count } });
      const moment = await advance(call, point);
      emit({ fileTrap: { trap, count, held: `${node} was held ${moment} the ${kind} of ${call.path}` } });
      return stopped;
    },
  });

  return {
    async arm(request) {
      const armed: Armed = { ...request, tracings: new Map(), count: 0 };
      traps.set(request.trap, armed);
      await Promise.all(Object.keys(request.folders).map((node) => attach(armed, node)));
    },
    async disarm(trap) {
      for (const tracing of traps.get(trap)?.tracings.values() ?? []) await tracing?.stop();
      traps.delete(trap);
    },
    async restarted(node) {
      for (const armed of traps.values()) await attach(armed, node);
    },
  };
}

function operationOf({ kind, stats, range, truncates }: FileCall): DiskOperation | undefined {
  if (kind === 'write') return range?.from === stats?.size ? 'append' : 'write';
  if (kind === 'sync') return stats?.isDirectory() ? 'sync-directory' : 'sync';
  if (kind === 'truncate' || truncates) return 'truncate';
  return kind === 'rename' || kind === 'remove' ? kind : undefined;
}

function matches({ kinds, file }: FileTrapRequest['point'], kind: DiskOperation, path: string): boolean {
  if (kinds !== undefined && !kinds.includes(kind)) return false;
  if (file === undefined) return true;
  const names = [path, originalName(basename(path)) ?? basename(path)];
  return names.some((name) => new RegExp(file.source, file.flags).test(name));
}

/** Takes the call to the moment, and says where it is. Linux interrupts a write only between two pages. */
async function advance(call: FileCall, { moment }: FileTrapRequest['point']): Promise<string> {
  if (moment === 'after') {
    await call.perform();
    return 'after';
  }
  if (moment === 'before' || call.kind !== 'write' || call.range === undefined) return 'before';
  const bytes = pageSize - (call.range.from % pageSize);
  if (call.range.from + bytes >= call.range.to) return 'before';
  await call.performPart(bytes);
  return 'in the middle of';
}
