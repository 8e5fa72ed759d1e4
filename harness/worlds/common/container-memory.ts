/** The memory that a container may use. */
import type { SystemContainer } from '#harness/core/model/stack/container';

/** Enough for every built-in target, and small enough for a laptop. */
const defaultMemory = 512 * 2 ** 20;

/** In bytes, or undefined if it has no limit. */
export const memoryLimitOf = (setting: Pick<SystemContainer, 'memory' | 'dockerDefaults'>): number | undefined =>
  setting.memory ?? (setting.dockerDefaults === true ? undefined : defaultMemory);
