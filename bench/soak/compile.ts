/**
 * Bundles the controller and the two container programs. Starting from source would add over a second to each run, and
 * editing a file during a soak test would affect the later runs.
 *
 * The output mirrors the layout of `dist`, so that the controller finds the container programs as in an installed package.
 * It is inside `node_modules`, so that packages resolve.
 */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const source = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

export interface Compiled {
  /** The path of the bundled controller. */
  readonly program: string;
  remove(): Promise<void>;
}

export async function compileController(): Promise<Compiled> {
  const cache = source('node_modules/.cache');
  await mkdir(cache, { recursive: true });
  const folder = await mkdtemp(join(cache, 'pitchpole-soak-'));
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }\n');
  const common = {
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    logLevel: 'warning',
    // Bundled CommonJS libraries need `require`.
    banner: { js: "globalThis.require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    alias: {
      'pitchpole/porcupine-ts': source('checkers/porcupine/src/index.ts'),
      'pitchpole/elle-ts': source('checkers/elle/src/index.ts'),
    },
  } as const;
  await Promise.all([
    build({
      ...common,
      entryPoints: { controller: source('bench/soak/controller.ts') },
      outdir: join(folder, 'harness/worlds/docker'),
      external: ['dockerode', 'esbuild'],
    }),
    build({
      ...common,
      entryPoints: { entry: source('controller/container-entry.ts'), agent: source('harness/worlds/docker/agent.ts') },
      outdir: join(folder, 'container'),
    }),
  ]);
  return {
    program: join(folder, 'harness/worlds/docker/controller.js'),
    remove: () => rm(folder, { recursive: true, force: true }),
  };
}
