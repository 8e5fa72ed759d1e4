/**
 * The controller as one file of JavaScript, with the two programs of the containers beside it: starting it from its sources
 * takes a second and more, five hundred times over, and who edits a source meanwhile would be in half of a soak.
 *
 * The place matters: the controller takes itself for a module of `dist/harness/docker`, and so finds the
 * container programs where an installed package has them; below `node_modules`, so that packages are found too.
 */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const source = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

export interface Compiled {
  /** Path of the controller's program. */
  readonly program: string;
  remove(): Promise<void>;
}

export async function compileController(): Promise<Compiled> {
  const cache = source('node_modules/.cache');
  await mkdir(cache, { recursive: true });
  const folder = await mkdtemp(join(cache, 'pitchpole-soak-'));
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }\n');
  const common = {
    ...({ bundle: true, platform: 'node', target: 'node20', format: 'esm', logLevel: 'warning' } as const),
    // Libraries that still ask for modules in the old way need a `require`.
    banner: { js: "globalThis.require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    alias: {
      'pitchpole/porcupine-ts': source('checkers/porcupine/src/index.ts'),
      'pitchpole/elle-ts': source('checkers/elle/src/index.ts'),
    },
  };
  await Promise.all([
    build({
      ...common,
      entryPoints: { controller: source('bench/soak/controller.ts') },
      outdir: join(folder, 'harness/docker'),
      external: ['dockerode', 'esbuild'],
    }),
    build({
      ...common,
      entryPoints: { entry: source('cli/container-entry.ts'), agent: source('harness/docker/agent.ts') },
      outdir: join(folder, 'container'),
    }),
  ]);
  return {
    program: join(folder, 'harness/docker/controller.js'),
    remove: () => rm(folder, { recursive: true, force: true }),
  };
}
