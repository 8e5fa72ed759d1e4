/** Builds the small C programs of the tests, and runs them in the simulator. */
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { errorMessage } from '#harness/core/util/errors';
import { type Build, compiled, findCompiler } from '../../native/compile.ts';
import type { HostSettings } from '../../programs/kernel.ts';
import { type Bed, createBed } from '../../programs/testing/bed.ts';
import { hostLayer } from '../image/host-layer.ts';
import { emptyRoot } from '../image/system-files.ts';
import { kernelBuild, requireHost } from '../link/addon.ts';
import type { LinuxOptions } from '../options.ts';
import { linuxProgram } from '../program.ts';

const casesBuild: Build = {
  ...kernelBuild,
  name: 'linux-cases',
  sourceRoot: fileURLToPath(new URL('./programs', import.meta.url)),
  products: { cases: { folders: ['.'], flags: ['-O1', '-static', '-pthread'] } },
};

/** Returns a folder with the static program `cases`. */
export const buildCases = (): Promise<string> => compiled(casesBuild);

/** Returns true and prints a notice if the tests of `what` must be skipped. */
export function lacksLinux(what: string): boolean {
  try {
    requireHost();
    findCompiler(kernelBuild);
    return false;
  } catch (error) {
    console.log(`skipped: ${what} (${errorMessage(error)})`);
    return true;
  }
}

/** The container of a case, which runs in `/data`. With `LOG_CALLS=1`, its system calls are printed. */
export const optionsOfCase = async (
  words: readonly string[],
  options: Partial<LinuxOptions> = {},
): Promise<LinuxOptions> => ({
  command: ['/app/cases', ...words],
  environment: {},
  workingFolder: '/data',
  dataFolder: '/data',
  uid: 0,
  gid: 0,
  ...(process.env.LOG_CALLS && { logCall: (line: string) => process.stderr.write(`${line}\n`) }),
  ...options,
  mounts: [
    { at: '/', layer: emptyRoot, isReadOnly: false },
    { at: '/app', layer: await hostLayer(await buildCases()), isReadOnly: true },
    ...(options.mounts ?? []),
  ],
});

/** Starts a case on the machine `n1`. */
export async function startCase(
  words: readonly string[],
  { limits, ...options }: Partial<LinuxOptions> & Pick<HostSettings, 'limits'> = {},
  seed = 1,
): Promise<Bed> {
  const program = await linuxProgram(await optionsOfCase(words, options));
  const bed = createBed({ seed, limits });
  onTestFinished(bed.close);
  bed.add('n1', program);
  return bed;
}

/** Runs a case until it exits. */
export async function runCase(...parameters: Parameters<typeof startCase>): Promise<Bed> {
  const bed = await startCase(...parameters);
  await bed.runUntil(() => bed.exits.length > 0);
  return bed;
}
