/**
 * One build of a target with all of its mutants: its own files are bundled, and everything else stays where it is, so that a target is
 * judged by the same harness as always.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Loader, type Plugin } from 'esbuild';
import { HarnessError } from '../core/util/errors.ts';
import { switchVariable } from './rewrite.ts';
import { switchName } from './switch.ts';

/** What is built: a module whose default export is a config with the target. */
export interface Entry {
  readonly text: string;
  /** Relative imports in it start here. */
  readonly folder: string;
}

export interface BuildOptions {
  readonly entry: Entry;
  /** In place of what is in the files, by their whole paths. */
  readonly texts?: ReadonlyMap<string, string>;
}

export interface Built {
  readonly code: string;
  /** The files of the project that are in it. */
  readonly files: readonly string[];
}

export async function bundle({ entry, texts = new Map() }: BuildOptions): Promise<Built> {
  const files: string[] = [];
  const result = await build({
    stdin: { contents: entry.text, resolveDir: entry.folder, loader: 'ts' },
    ...{ bundle: true, platform: 'node', target: 'node20', format: 'esm', write: false, logLevel: 'silent' },
    banner: {
      js: `const ${switchVariable} = globalThis[Symbol.for(${JSON.stringify(switchName)})];`,
    },
    plugins: [outside, sources(texts, files)],
  }).catch((cause: Error) => {
    throw new HarnessError({
      code: 'bad-input',
      message: `The target's code cannot be built: ${cause.message.split('\n').slice(0, 2).join(' ')}.`,
      hint: 'Correct it, and see with `pitchpole list` whether it loads.',
      cause,
    });
  });
  return { code: result.outputFiles[0]?.text ?? '', files };
}

const compiled = fileURLToPath(new URL('../..', import.meta.url)).slice(0, -1);
const isCompiled = import.meta.url.endsWith('.js');

/** The folder of this package: in a clone the sources lie there, beside the folder of what runs. */
export const ownFolder =
  isCompiled && existsSync(join(compiled, '..', 'api', 'index.ts')) ? dirname(compiled) : compiled;

const isIn = (folder: string, file: string): boolean => file.startsWith(`${folder}${sep}`);
const folders = (...names: readonly string[]): string[] =>
  [ownFolder, compiled].flatMap((folder) => names.map((name) => join(folder, name)));

/** Files of ours that a target may be made of: they are mutated, or import what is. */
const targetFolders = folders('targets');
const harnessFolders = folders('harness', 'cli', 'api', 'checkers', 'workloads', 'nemeses', 'reports');
const catalogueFiles = folders(join('targets', 'catalogue.ts'), join('targets', 'catalogue.js'));

function isOutside(file: string): boolean {
  if (catalogueFiles.includes(file)) return true;
  if (targetFolders.some((folder) => isIn(folder, file))) return false;
  return file.includes(`${sep}node_modules${sep}`) || harnessFolders.some((folder) => isIn(folder, file));
}

/** A source of ours as it runs. */
function running(file: string): string {
  if (!isCompiled || isIn(compiled, file) || !isIn(ownFolder, file) || !file.endsWith('.ts')) return file;
  return join(compiled, relative(ownFolder, file).replace(/\.ts$/, '.js'));
}

const { resolve: resolvePackage } = createRequire(import.meta.url);

/** What is not bundled is imported from where it is, whatever the folder of the build. */
const outside: Plugin = {
  name: 'outside',
  setup(building) {
    building.onResolve({ filter: /./ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (pluginData === outside || isBuiltin(path)) return undefined;
      const external = (file: string) => ({ path: pathToFileURL(file).href, external: true });
      if (path === 'pitchpole') return external(join(compiled, 'api', isCompiled ? 'index.js' : 'index.ts'));
      if (path.startsWith('pitchpole/')) return external(resolvePackage(path));
      const found = await building.resolve(path, { kind, importer, resolveDir, pluginData: outside });
      if (found.errors.length > 0 || found.external) return found;
      return isOutside(found.path) ? external(running(found.path)) : found;
    });
  },
};

const loaders: Readonly<Record<string, Loader>> = {
  '.ts': 'ts',
  '.mts': 'ts',
  '.cts': 'ts',
  '.tsx': 'tsx',
  '.jsx': 'jsx',
};

/** Each file as it shall be, and it knows where it lies as if it ran from there. */
const sources = (texts: ReadonlyMap<string, string>, files: string[]): Plugin => ({
  name: 'sources',
  setup(building) {
    building.onLoad({ filter: /\.[cm]?[jt]sx?$/ }, ({ path }) => {
      files.push(path);
      const text = texts.get(path) ?? readFileSync(path, 'utf8');
      return {
        contents: text.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href)),
        loader: loaders[extname(path)] ?? 'js',
      };
    });
  },
});
