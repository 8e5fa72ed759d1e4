/** Finds out whether this machine can run Linux programs in the simulator, by starting a kernel. */
import { unmaskedCpu } from '#harness/core/model/types';
import { SimulationRefusal } from '#harness/core/util/errors';
import { explainHalt, Halt, useContainers } from './halts.ts';
import { type KernelTools, loadTools } from './link/addon.ts';
import { Link } from './link/link.ts';

export interface LinuxHost extends KernelTools {
  /** Whether programs see the simulator's processor instead of the real one. */
  readonly masksCpu: boolean;
  /** The feature words of CPUID that they see. */
  readonly cpuFeatures: string;
}

let host: Promise<LinuxHost> | undefined;

/** @throws HarnessError if it cannot */
export function openHost(): Promise<LinuxHost> {
  host ??= loadTools().then(probe);
  return host;
}

function probe(tools: KernelTools): LinuxHost {
  const link = new Link(tools, () => {});
  try {
    const [isMasked, ...words] = link.exchange().values;
    const features = words.slice(0, 4).map((word) => word.toString(16).padStart(8, '0'));
    return {
      ...tools,
      masksCpu: isMasked === 1,
      cpuFeatures: `${features.join('-')} ${isMasked ? '(masked)' : unmaskedCpu}`,
    };
  } catch (error) {
    if (!(error instanceof Halt)) throw error;
    if (error.file !== '') throw explainHalt('a node', error);
    throw new SimulationRefusal(
      'This machine cannot run Linux programs in the simulator, which needs Linux 5.9 or later with seccomp, on a real x86-64 processor.',
      useContainers,
    );
  } finally {
    link.close();
  }
}
