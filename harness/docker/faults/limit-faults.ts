/** A container's share of processor and memory, as the engine grants it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ActiveFault } from '../../core/faults/cluster.ts';
import type { FaultOf, FaultTable, Limit } from '../../core/faults/faults.ts';
import type { Evidence, NodeId } from '../../core/model/types.ts';
import { reasonOf } from '../engine/engine.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { type Injector, join } from './injector.ts';

type EngineLimit = Extract<Limit, { kind: 'cpu' | 'memory' }>;

export interface Limits {
  readonly faults: Required<Pick<FaultTable, 'cpu' | 'memory'>>;
  /** Puts upon a node's new container what stands of limits. */
  putAgain(id: NodeId): Promise<readonly Evidence[]>;
}

export function createLimits({ nodeOf, activeFault }: Pick<Injector, 'nodeOf' | 'activeFault'>): Limits {
  const limited = new Map<NodeId, EngineLimit[]>();

  /** Gives each container the least that stands, and reads it back. */
  const applyLimits = async (ids: readonly NodeId[]): Promise<Evidence> =>
    join(
      await Promise.all(
        [...new Set(ids)].map(async (id): Promise<Evidence> => {
          const { container, limits: ample } = nodeOf(id);
          const most = ample.Memory;
          const least = (kind: EngineLimit['kind'], usual: number): number =>
            Math.min(usual, ...(limited.get(id) ?? []).filter((each) => each.kind === kind).map(amountOf));
          const wanted = { NanoCpus: least('cpu', ample.NanoCpus), Memory: least('memory', most) };
          try {
            const memory = await squeeze(container, wanted, most);
            const { HostConfig } = await container.inspect();
            const took = HostConfig.NanoCpus === wanted.NanoCpus && HostConfig.Memory === memory;
            const more =
              memory === wanted.Memory ? '' : ` (it holds more than the ${mib(wanted.Memory)} that were asked for)`;
            const how = `${id}: ${(HostConfig.NanoCpus ?? 0) / 1e9} of a core and ${mib(HostConfig.Memory ?? 0)}${more}, read back from the engine`;
            return { took, how };
          } catch (error) {
            if (isReplaced(reasonOf(error)))
              return { took: true, how: `${id} is given another container, which gets it` };
            return { took: false, how: `${id}: ${reasonOf(error)}` };
          }
        }),
      ),
    );

  return {
    faults: { cpu: limitTo, memory: limitTo },
    putAgain: async (id) => ((limited.get(id) ?? []).length === 0 ? [] : [await applyLimits([id])]),
  };

  async function limitTo({ nodes, ...limit }: FaultOf<'cpu' | 'memory'>): Promise<ActiveFault> {
    const ids = [...new Set(nodes)];
    for (const id of ids) limited.set(id, [...(limited.get(id) ?? []), limit]);
    const evidence = await applyLimits(ids);
    return activeFault(evidence, () => {
      for (const id of ids) {
        const standing = limited.get(id) ?? [];
        const at = standing.indexOf(limit);
        limited.set(
          id,
          standing.filter((_, index) => index !== at),
        );
      }
      return applyLimits(ids);
    });
  }
}

/**
 * Limits the container, to the least memory above what was wanted that the kernel grants: an old cgroup refuses a limit
 * below what its processes hold, where a new one would kill them.
 */
async function squeeze(
  container: ContainerNode['container'],
  { NanoCpus, Memory }: { readonly NanoCpus: number; readonly Memory: number },
  most: number,
): Promise<number> {
  let bytes = Memory;
  for (let attempt = 0; ; attempt++) {
    try {
      await container.update({ NanoCpus, Memory: bytes, MemorySwap: bytes });
      return bytes;
    } catch (error) {
      if (isEnding(reasonOf(error)) && attempt < 40) await pause(50);
      else if (bytes >= most || !isTooLow(reasonOf(error))) throw error;
      else bytes = Math.min(most, Math.ceil(bytes * 1.2));
    }
  }
}

/**
 * The words for a limit below what is in use: the kernel's (cgroup v1, which crun passes on), runc's since 1.0 for the same, and
 * runc's where it looks before it sets one (cgroup v2). Exported for its test.
 */
export const isTooLow = (refusal: string): boolean =>
  /busy|unable to set memory limit|rejecting memory(\+swap)? limit/i.test(refusal);

/**
 * A container that is just ending is neither running nor stopped to the engine, or its shim has closed the connection already; a moment
 * later its settings can be changed. Exported for its test.
 */
export const isEnding = (refusal: string): boolean => /stopped container|ttrpc: closed/i.test(refusal);

/** Only an upgrade removes a container while its run goes on. */
const isReplaced = (refusal: string): boolean => /no such container|marked for removal/i.test(refusal);

const mib = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;

const amountOf = (limit: EngineLimit): number => (limit.kind === 'cpu' ? Math.round(limit.share * 1e9) : limit.bytes);
