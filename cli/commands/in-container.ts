/** `pitchpole in-container`: runs another command in a Linux container that has what the simulator's servers need. */

import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { version as esbuildVersion } from 'esbuild';
import { execa } from 'execa';
import type { Context } from '../../controller/context.ts';
import type { ImageRecipe } from '../../harness/core/model/target.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { connectEngine, requireEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { targetImage } from '../../harness/worlds/docker/images/images.ts';
import { ownContainerVariable } from '../../harness/worlds/sim/lockstep/requirements.ts';
import { openCache } from '../../harness/worlds/sim/native/cache.ts';

/** The esbuild in `node_modules` may be built for macOS. */
const recipe: ImageRecipe = {
  name: 'simulator',
  packages: ['gcc', 'libc6-dev', 'postgresql', 'redis-server'],
  npm: [`esbuild@${esbuildVersion}`],
};
const linuxEsbuild = `/opt/simulator/npm/node_modules/@esbuild/linux-${process.arch}/bin/esbuild`;

/** Variables that describe this machine. All others are passed on, because Compose files and config files read them. */
const hostVariable =
  /^(PATH|HOME|TMPDIR|CC|LANG|NODE_EXTRA_CA_CERTS|(LC|LD|DYLD|XDG|DOCKER)_.*|PITCHPOLE_(POSTGRES|REDIS|COMPOSE))$/;

/** Interrupts the command when the standard input closes, which Ctrl-C and kill -9 of this process both cause. */
const supervise = 'exec 3<&0; "$@" & command=$!; (cat <&3; kill -INT $command) & wait $command';

const isBuilt = import.meta.url.endsWith('.js');

export async function inContainer(context: Context, words: readonly string[]): Promise<number> {
  const { stdout, stderr, variables, folder, signal } = context;
  const engine = connectEngine();
  await requireEngine(engine);
  const image = await targetImage(recipe, { engine, progress: (text) => stderr.write(`${text}\n`) });
  if (signal.aborted) return exitCodes.interrupted;
  const cache = join(openCache(), 'in-container');
  mkdirSync(cache, { recursive: true });
  const main = fileURLToPath(new URL(isBuilt ? '../main.js' : '../main.ts', import.meta.url));
  const passed = Object.keys(variables).filter((name) => !hostVariable.test(name));
  const args = [
    ...['run', '--rm', '--interactive', '--init', '--network=none', '--shm-size=2g', `--workdir=${folder}`],
    // The default profile does not let a server turn off address space randomization.
    '--security-opt=seccomp=unconfined',
    `--user=${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`,
    ...[folder, cache].map((path) => `--volume=${path}:${path}`),
    ...installationFolders(folder).map((path) => `--volume=${path}:${path}:ro`),
    ...[...passed, `XDG_CACHE_HOME=${cache}`, `ESBUILD_BINARY_PATH=${linuxEsbuild}`].map((text) => `--env=${text}`),
    `--env=${ownContainerVariable}=1`,
    ...[image, 'sh', '-c', supervise, 'sh', 'node', ...process.execArgv, main, ...words],
  ];
  // Detached, so that the terminal's Ctrl-C does not arrive a second time through the client.
  const docker = execa('docker', args, {
    env: variables,
    extendEnv: false,
    detached: true,
    buffer: false,
    reject: false,
  });
  docker.stdout.setEncoding('utf8').on('data', (text: string) => stdout.write(text));
  docker.stderr.setEncoding('utf8').on('data', (text: string) => stderr.write(text));
  signal.addEventListener('abort', () => docker.stdin.destroy(), { once: true });
  const { exitCode, cause } = await docker;
  if (docker.pid !== undefined) return exitCode ?? exitCodes.broken;
  const message = 'Cannot run the `docker` command.';
  throw new HarnessError({ code: 'missing', message, hint: "Install Docker's client, and put it on PATH.", cause });
}

/** The folders of pitchpole and of its dependencies, unless `mounted` contains them. */
function installationFolders(mounted: string): string[] {
  const own = fileURLToPath(new URL(isBuilt ? '../../..' : '../..', import.meta.url));
  const dependency = createRequire(import.meta.url).resolve('esbuild');
  const folders = [own, dependency].map((path) => path.replace(/(\/node_modules)\/.*|\/$/, '$1'));
  return [...new Set(folders)].filter((path) => !`${path}/`.startsWith(`${mounted}/`));
}
