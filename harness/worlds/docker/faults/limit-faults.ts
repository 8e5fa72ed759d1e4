/** CPU and memory limits, applied through the engine. */

import { setTimeout as pause } from 'node:timers/promises';
import type { ActiveFault } from '#harness/core/faults/cluster';
import type { FaultOf, FaultTable, Limit } from '#harness/core/faults/faults';
import type { Evidence, NodeId } from '#harness/core/model/types';
import { reasonOf, statusOf } from '../engine/engine.ts';
import type { EngineResources } from '../engine/resources.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { type Injector, join } from './injector.ts';
import type { Malfunctions } from './malfunctions.ts';

type EngineLimit = Extract<Limit, { kind: 'cpu' | 'memory' }>;

export interface Limits {
  readonly faults: Required<Pick<FaultTable, 'cpu' | 'memory'>>;
  /** Applies the active limits to a node's new container. */
  reapply(id: NodeId): Promise<readonly Evidence[]>;
}

export function createLimits(
  { nodeOf, activeFault }: Pick<Injector, 'nodeOf' | 'activeFault'>,
  { hasCgroupV2 }: Pick<EngineResources, 'hasCgroupV2'>,
  verify: Malfunctions['verify'],
): Limits {
  const limited = new Map<NodeId, EngineLimit[]>();

  /** Applies the lowest active limits to each container and reads them back. */
  const setLimits = async (ids: readonly NodeId[]): Promise<Evidence> =>
    join(
      await Promise.all(
        [...new Set(ids)].map(async (id): Promise<Evidence> => {
          const { container, limits: defaults } = nodeOf(id);
          const maxMemory = defaults.Memory;
          const lowest = (kind: EngineLimit['kind'], fallback: number): number =>
            Math.min(fallback, ...(limited.get(id) ?? []).filter((each) => each.kind === kind).map(amountOf));
          const wanted = { NanoCpus: lowest('cpu', defaults.NanoCpus), Memory: lowest('memory', maxMemory) };
          try {
            const used = hasCgroupV2 && wanted.Memory < maxMemory ? await unreclaimableMemory(container) : 0;
            const memory = await updateLimits(container, wanted, used, maxMemory);
            const { HostConfig } = await container.inspect();
            const took = HostConfig.NanoCpus === wanted.NanoCpus && HostConfig.Memory === memory;
            const note =
              memory === wanted.Memory ? '' : ` (it already uses more than the requested ${mib(wanted.Memory)})`;
            const how = `${id}: ${(HostConfig.NanoCpus ?? 0) / 1e9} CPUs and ${mib(HostConfig.Memory ?? 0)}${note} (verified)`;
            return { took, how };
          } catch (error) {
            if (isReplaced(reasonOf(error)))
              return { took: true, how: `${id} is being recreated; the new container will get the limit` };
            return { took: false, how: `${id}: ${reasonOf(error)}` };
          }
        }),
      ),
    );

  const applyLimits = (ids: readonly NodeId[]): Promise<Evidence> => verify(setLimits(ids));

  return {
    faults: { cpu: limitTo, memory: limitTo },
    reapply: async (id) => ((limited.get(id) ?? []).length === 0 ? [] : [await applyLimits([id])]),
  };

  async function limitTo({ nodes, ...limit }: FaultOf<'cpu' | 'memory'>): Promise<ActiveFault> {
    const ids = [...new Set(nodes)];
    for (const id of ids) limited.set(id, [...(limited.get(id) ?? []), limit]);
    const evidence = await applyLimits(ids);
    return activeFault(evidence, () => {
      for (const id of ids) {
        const active = limited.get(id) ?? [];
        const at = active.indexOf(limit);
        limited.set(
          id,
          active.filter((_, index) => index !== at),
        );
      }
      return applyLimits(ids);
    });
  }
}

/** How long the engine may take to notice that a container has exited. */
const exitLimitMs = 10_000;

/** The memory in use, without the page cache. 0 if the container is not running. */
async function unreclaimableMemory(container: ContainerNode['container']): Promise<number> {
  const { usage = 0, stats } = (await container.stats({ stream: false, 'one-shot': true })).memory_stats ?? {};
  return usage - (stats?.active_file ?? 0) - (stats?.inactive_file ?? 0);
}

/**
 * Applies the limits, raising the memory limit in steps until it is above the memory in use. cgroup v1 rejects a lower limit.
 * cgroup v2 would kill the processes, so it needs `used`.
 *
 * While a container exits, for example because it ran out of memory, the engine refuses updates until it has recorded
 * the exit. The error differs with the runtime and the stage of the exit, so any other error is retried for a while.
 */
async function updateLimits(
  container: ContainerNode['container'],
  { NanoCpus, Memory }: { readonly NanoCpus: number; readonly Memory: number },
  used: number,
  maxMemory: number,
): Promise<number> {
  // Podman turns `NanoCpus` into a period and a quota, and updates only those. Docker refuses to mix the two forms.
  const { CpuPeriod } = (await container.inspect()).HostConfig;
  const cpu = CpuPeriod ? { CpuPeriod, CpuQuota: Math.round((NanoCpus * CpuPeriod) / 1e9) } : { NanoCpus };
  const deadline = performance.now() + exitLimitMs;
  const raise = (bytes: number): number => Math.min(maxMemory, Math.ceil(bytes * 1.2));
  let bytes = Memory;
  while (bytes < Math.min(used, maxMemory)) bytes = raise(bytes);
  for (;;) {
    try {
      await container.update({ ...cpu, Memory: bytes, MemorySwap: bytes });
      return bytes;
    } catch (error) {
      const reason = reasonOf(error);
      if (bytes < maxMemory && isMemoryTooLowError(reason)) bytes = raise(bytes);
      else if (isRejected(error) || isReplaced(reason) || performance.now() > deadline) throw error;
      else await pause(50);
    }
  }
}

/** The engine found the request itself invalid, such as a share of CPU that is too small. */
const isRejected = (error: unknown): boolean => statusOf(error) === 400;

/**
 * Matches the errors for a memory limit below current usage: from the kernel (cgroup v1, passed on by crun), from runc
 * 1.0 and later, and from runc's own check on cgroup v2. Exported for its test.
 */
export const isMemoryTooLowError = (message: string): boolean =>
  /busy|unable to set memory limit|rejecting memory(\+swap)? limit/i.test(message);

/** During a run, a container is removed only to be replaced. */
const isReplaced = (message: string): boolean => /no such container|marked for removal/i.test(message);

const mib = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;

/** A CPU quota is in whole microseconds per 100 ms. */
const amountOf = (limit: EngineLimit): number =>
  limit.kind === 'cpu' ? Math.round(limit.share * 1e5) * 1e4 : limit.bytes;
