/** The CPU and memory that an engine has, and the limits that a container gets on it. */
import type { SystemContainer } from '#harness/core/model/stack/container';
import { memoryLimitOf } from '../../common/container-memory.ts';
import type { Engine } from './engine.ts';

export interface EngineResources {
  readonly memory: number;
  readonly cpus: number;
  /** False without the CPU cgroup controller, which is usual for rootless Docker. Such an engine rejects any CPU limit. */
  readonly canLimitCpu: boolean;
  /** False without the memory controller. Such an engine ignores a memory limit. */
  readonly canLimitMemory: boolean;
  readonly hasCgroupV2: boolean;
}

/** A container's limits when no fault is active, in the engine's terms. 0 means no limit. */
export interface ResourceLimits {
  readonly Memory: number;
  readonly NanoCpus: number;
  readonly PidsLimit: number;
}

/** Enough for every built-in target, and small enough for a laptop. */
const defaults = { cpus: 1, pids: 512 };

interface EngineInfo {
  readonly MemTotal: number;
  readonly NCPU: number;
  readonly CpuCfsQuota?: boolean;
  readonly MemoryLimit?: boolean;
  readonly CgroupVersion?: string;
}

export async function resourcesOf(engine: Engine): Promise<EngineResources> {
  const info = (await engine.info()) as EngineInfo;
  return {
    memory: info.MemTotal,
    cpus: info.NCPU,
    canLimitCpu: info.CpuCfsQuota !== false,
    canLimitMemory: info.MemoryLimit !== false,
    hasCgroupV2: info.CgroupVersion === '2',
  };
}

export function limitsOf(
  setting: SystemContainer,
  engine: Pick<EngineResources, 'memory' | 'cpus' | 'canLimitCpu'>,
): ResourceLimits {
  // "No limit" is the whole machine: a fault can lower a limit and restore it, but the engine cannot remove one again.
  const fallback = setting.dockerDefaults === true ? { ...engine, pids: 0 } : defaults;
  const { cpus = fallback.cpus, pids = fallback.pids } = setting;
  const NanoCpus = engine.canLimitCpu ? Math.round(Math.min(cpus, engine.cpus) * 1e9) : 0;
  return { Memory: memoryLimitOf(setting) ?? engine.memory, NanoCpus, PidsLimit: pids };
}
