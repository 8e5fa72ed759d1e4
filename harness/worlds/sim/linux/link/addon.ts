/** Builds the C sources in `../kernel`, and loads their addon. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SimulationRefusal } from '#harness/core/util/errors';
import { type Build, compiled } from '../../native/compile.ts';
import { useContainers } from '../halts.ts';
import { kernelCompilerFlags } from '../x86-64.ts';

/** A running kernel. It is killed when this is garbage-collected or its thread ends. */
export type Handle = { readonly brand: unique symbol };

export interface Addon {
  /** The path ends in NUL. */
  launch(path: Buffer): Handle;
  /**
   * Sends the commands, if any, and waits for notices. Returns their size, or -1 if the kernel is gone. About every 25 ms of real time
   * it returns -2 instead, even while the kernel runs. Call it again then, without commands.
   */
  exchange(kernel: Handle, commands: Buffer, size: number, notices: Buffer): number;
  pidOf(kernel: Handle): number;
  /** Fills the buffer with the IDs of the real processes that the first one has forked, of 4 bytes each. Returns their number. */
  forksOf(kernel: Handle, pids: Buffer): number;
  /** Fills the buffer with the flags of the first breakpoints. */
  copyReached(kernel: Handle, flags: Buffer): void;
  /** Removes the real processes that have exited. */
  reap(kernel: Handle): void;
  stop(kernel: Handle): void;
  /** With 1, this thread traps `rdtsc` as the kernels do, until 0 is given or it reads a clock. See `traps.c`. */
  trapClock(isOn: 0 | 1): void;
  /** The microseconds of `process.hrtime`. That trap stays. */
  readClock(): number;
  /** `lseek`, which Node.js lacks. */
  seek(descriptor: number, offset: number, whence: number): number;
}

export interface KernelTools {
  readonly addon: Addon;
  readonly kernelPath: string;
}

const withoutLibrary = ['-static', '-nostdlib', '-ffreestanding', '-fno-stack-protector', '-fPIE', '-no-pie'];

export const kernelBuild: Build = {
  name: 'linux',
  sourceRoot: fileURLToPath(new URL('../kernel', import.meta.url)),
  products: {
    // Its signal handler must outlive the thread that has loaded it.
    'addon.node': { folders: ['addon'], flags: ['-shared', '-fPIC', '-Wl,-z,nodelete'] },
    'pitchpole-kernel': {
      folders: ['core', 'files', 'processes', 'sockets', 'x86-64'],
      flags: ['-g', '-fno-strict-aliasing', ...withoutLibrary, ...kernelCompilerFlags],
    },
  },
  users: 'Linux programs',
  alternative: 'Or run the test on containers, with `-w docker`.',
};

/** @throws HarnessError unless this is Linux on x86-64 */
export function requireHost({ platform, arch }: Pick<NodeJS.Process, 'platform' | 'arch'> = process): void {
  if (platform === 'linux' && arch === 'x64') return;
  throw new SimulationRefusal(
    `Linux programs run in the simulator only on Linux on x86-64, and this machine is ${platform} on ${arch}.`,
    useContainers,
  );
}

export async function loadTools(): Promise<KernelTools> {
  requireHost();
  const folder = await compiled(kernelBuild);
  const addon = createRequire(import.meta.url)(join(folder, 'addon.node')) as Addon;
  return { addon, kernelPath: join(folder, 'pitchpole-kernel') };
}
