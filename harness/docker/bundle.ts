/**
 * The two programs that run inside containers, each as one file: a container holds Node and nothing else, so they must
 * carry all that they import. From an installed package they lie ready in `dist/container`; from the sources they are
 * bundled when first asked for, which takes a tenth of a second.
 */
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuildFailure, Plugin } from 'esbuild';
import { HarnessError } from '../core/util/errors.ts';

const built = import.meta.url.endsWith('.js');
const cache = new Map<string, Promise<string>>();

/** The program of the fault agent. */
export const agentProgram = (): Promise<string> =>
  built ? ready('agent') : bundled(fileURLToPath(new URL('./agent.ts', import.meta.url)));

/**
 * The program that runs a mechanism's node.
 * @param file its source when it is not the one that knows all targets that ship with pitchpole
 */
export const nodeProgram = (file?: string): Promise<string> =>
  file === undefined && built
    ? ready('entry')
    : bundled(file ?? fileURLToPath(new URL('../../cli/container-entry.ts', import.meta.url)));

const ready = (name: string): Promise<string> =>
  readFile(new URL(`../../container/${name}.js`, import.meta.url), 'utf8');

function bundled(file: string): Promise<string> {
  const known = cache.get(file);
  if (known !== undefined) return known;
  const made = bundle(file);
  cache.set(file, made);
  return made;
}

async function bundle(file: string): Promise<string> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node20',
    format: 'esm',
    logLevel: 'silent',
    // Libraries that still ask for modules in the old way need a `require`. It declares no name, for any may be taken below.
    banner: { js: "globalThis.require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    plugins: [ownPackage, withoutNatives],
  }).catch((error: unknown) => {
    throw unbundled(error as BuildFailure);
  });
  return outputFiles[0]?.text ?? '';
}

/** A config file speaks of this package and its checkers by name, whatever is installed beside it. */
const ownPackage: Plugin = {
  name: 'own package',
  setup({ onResolve }) {
    const { resolve } = createRequire(import.meta.url);
    // From the sources nothing may be built.
    const source = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
    const sources: Readonly<Record<string, string>> = {
      pitchpole: source('../../api/index.ts'),
      'pitchpole/porcupine-ts': source('../../checkers/porcupine/src/index.ts'),
      'pitchpole/elle-ts': source('../../checkers/elle/src/index.ts'),
    };
    onResolve({ filter: /^pitchpole(\/|$)/ }, ({ path }) => ({
      path: (built ? undefined : sources[path]) ?? resolve(path),
    }));
  },
};

/** What was compiled for this machine stays out of containers. Libraries that can do without are told so when they ask for it. */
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

function unbundled({ errors = [], message }: BuildFailure): HarnessError {
  const [first] = errors;
  const where = first?.location ? `${first.location.file}:${first.location.line}: ` : '';
  return new HarnessError({
    code: 'bad-usage',
    message: `The program of the nodes cannot be put together for their containers (${where}${first?.text ?? message}).`,
    hint: 'Containers hold Node and one file: the config file, with all that it imports.',
  });
}
