/**
 * Bundles the two programs that run inside containers. A container has only Node.js, so each program is a single file.
 * An installed package has them prebuilt in `dist/container`. From source, they are bundled on first use.
 */
import { readdir, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuildFailure, Plugin } from 'esbuild';
import { entryPoints } from '../../core/util/entry-points.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { PackedFile } from './images/tarball.ts';

const isBuilt = import.meta.url.endsWith('.js');
const cache = new Map<string, Promise<string>>();

/** The fault agent's bundle, `agent.mjs`, and its Perl programs. */
export async function agentFiles(): Promise<PackedFile[]> {
  const perl = new URL(isBuilt ? '../../../container/perl/' : './agent/perl/', import.meta.url);
  const pack = async (name: string) => ({ name: `perl/${name}`, bytes: await readFile(new URL(name, perl)) });
  const bytes = await (isBuilt
    ? readPrebuilt('agent')
    : bundleOnce(fileURLToPath(new URL('./agent.ts', import.meta.url))));
  return [{ name: 'agent.mjs', bytes }, ...(await Promise.all((await readdir(perl)).map(pack)))];
}

/**
 * The program that runs a mechanism's node.
 *
 * @param file the entry file. Default: the one for the built-in mechanisms.
 */
export const nodeProgram = (file?: string): Promise<string> =>
  file === undefined && isBuilt
    ? readPrebuilt('entry')
    : bundleOnce(file ?? fileURLToPath(new URL('../../../controller/container-entry.ts', import.meta.url)));

const readPrebuilt = (name: string): Promise<string> =>
  readFile(new URL(`../../../container/${name}.js`, import.meta.url), 'utf8');

function bundleOnce(file: string): Promise<string> {
  const code = cache.get(file) ?? bundle(file);
  cache.set(file, code);
  return code;
}

async function bundle(file: string): Promise<string> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    logLevel: 'silent',
    // CommonJS libraries need `require`. The banner declares no variable, because the bundle may use any name.
    banner: { js: "globalThis.require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    plugins: [ownPackage, withoutNatives],
  }).catch((error: unknown) => {
    throw bundleError(error as BuildFailure);
  });
  return outputFiles[0]?.text ?? '';
}

/** Resolves `pitchpole` and its subpaths to this copy of the package. */
const ownPackage: Plugin = {
  name: 'own package',
  setup({ onResolve }) {
    const { resolve } = createRequire(import.meta.url);
    // When running from source, the checker packages may not have been built.
    const checkerSources: Readonly<Record<string, URL>> = {
      'pitchpole/porcupine-ts': new URL('../../../checkers/porcupine/src/index.ts', import.meta.url),
      'pitchpole/elle-ts': new URL('../../../checkers/elle/src/index.ts', import.meta.url),
    };
    onResolve({ filter: /^pitchpole(\/|$)/ }, ({ path }) => {
      const url = entryPoints[path] ?? (isBuilt ? undefined : checkerSources[path]);
      return { path: url === undefined ? resolve(path) : fileURLToPath(url) };
    });
    // `pitchpole/test` loads the controller when it is called, which a node never does.
    onResolve({ filter: /^\.\.\/controller\/in-test\.[jt]s$/ }, ({ path }) => ({ path, external: true }));
  },
};

/** Native modules are compiled for the host, so requiring one throws. Libraries that have a fallback catch that. */
const withoutNatives: Plugin = {
  name: 'without native modules',
  setup({ onResolve, onLoad }) {
    const namespace = 'native';
    onResolve({ filter: /\.node$/ }, ({ path, kind }) => (kind === 'require-call' ? { path, namespace } : undefined));
    onLoad({ filter: /^/, namespace }, ({ path }) => ({
      contents: `throw new Error(${JSON.stringify(`${path} was compiled for another machine`)});`,
    }));
  },
};

function bundleError({ errors = [], message }: BuildFailure): HarnessError {
  const [first] = errors;
  const where = first?.location ? `${first.location.file}:${first.location.line}: ` : '';
  return new HarnessError({
    code: 'bad-usage',
    message: `The node code cannot be bundled for containers (${where}${first?.text ?? message}).`,
    hint: 'The config file and all of its imports are bundled into one file. Correct or remove the import that fails.',
  });
}
