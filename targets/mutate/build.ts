/**
 * Builds a target with all of its mutants. Only the target's own files are bundled. Everything else stays external, so that
 * the mutants are checked by the unmodified harness.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Loader, type Plugin } from 'esbuild';
import { entryPoints } from '../../harness/core/util/entry-points.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { switchVariable } from './rewrite.ts';
import { switchName } from './switch.ts';

/** A module whose default export is a config that contains the target. */
export interface Entry {
  readonly text: string;
  /** The base of its relative imports. */
  readonly folder: string;
}

export interface BuildOptions {
  readonly entry: Entry;
  /** Replacements for the contents of files, by absolute path. */
  readonly texts?: ReadonlyMap<string, string>;
}

export interface Built {
  readonly code: string;
  /** The source files in the bundle. */
  readonly files: readonly string[];
}

export async function bundle({ entry, texts = new Map() }: BuildOptions): Promise<Built> {
  const files: string[] = [];
  const result = await build({
    stdin: { contents: entry.text, resolveDir: entry.folder, loader: 'ts' },
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    write: false,
    logLevel: 'silent',
    banner: {
      js: `const ${switchVariable} = globalThis[Symbol.for(${JSON.stringify(switchName)})];`,
    },
    plugins: [externals, sources(texts, files)],
  }).catch((cause: Error) => {
    throw new HarnessError({
      code: 'bad-input',
      message: `The target's code cannot be built: ${cause.message.split('\n').slice(0, 2).join(' ')}.`,
      hint: 'Correct the code, then run `pitchpole list` to check that it loads.',
      cause,
    });
  });
  return { code: result.outputFiles[0]?.text ?? '', files };
}

const compiled = fileURLToPath(new URL('../..', import.meta.url)).slice(0, -1);
const isCompiled = import.meta.url.endsWith('.js');

/** The root of this package's sources in a clone, or else the root of its compiled code. */
export const ownFolder =
  isCompiled && existsSync(join(compiled, '..', 'api', 'index.ts')) ? dirname(compiled) : compiled;

const isIn = (folder: string, file: string): boolean => file.startsWith(`${folder}${sep}`);
const folders = (...names: readonly string[]): string[] =>
  [ownFolder, compiled].flatMap((folder) => names.map((name) => join(folder, name)));

/** Built-in targets are bundled, because they are mutated or import code that is. */
const targetFolders = folders('targets');
const harnessFolders = folders('harness', 'controller', 'cli', 'api', 'checkers', 'workloads', 'nemeses', 'reports');
const catalogueFolders = folders(join('targets', 'catalogue'));
const catalogueFiles = folders(
  ...['catalogue', 'built-ins'].flatMap((name) => [join('targets', `${name}.ts`), join('targets', `${name}.js`)]),
);

function isExternal(file: string): boolean {
  if (catalogueFiles.includes(file) || catalogueFolders.some((folder) => isIn(folder, file))) return true;
  if (targetFolders.some((folder) => isIn(folder, file))) return false;
  return file.includes(`${sep}node_modules${sep}`) || harnessFolders.some((folder) => isIn(folder, file));
}

/** The build merges most modules into chunks. `modules.js` exports, by path, those that built-in targets import. */
const builtUrl = new URL('./modules.js', import.meta.url).href;

const moduleName = (file: string): string =>
  relative(isIn(compiled, file) ? compiled : ownFolder, file)
    .replaceAll(sep, '/')
    .replace(/\.[jt]s$/, '');

const { resolve: resolvePackage } = createRequire(import.meta.url);

/** Imports external modules by absolute URL, so that the bundle can be loaded from any folder. */
const externals: Plugin = {
  name: 'externals',
  async setup(plugin) {
    const built: Readonly<Record<string, object>> = isCompiled ? await import(builtUrl) : {};
    plugin.onResolve({ filter: /./ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (pluginData === externals || isBuiltin(path)) return undefined;
      if (path === builtUrl) return { path, external: true };
      const isFromRoot = path.startsWith('#') && targetFolders.some((folder) => isIn(folder, importer));
      const file = isFromRoot ? join(ownFolder, `${path.slice(1)}.ts`) : join(resolveDir, path);
      if (Object.hasOwn(built, moduleName(file)) && (isExternal(file) || !existsSync(file)))
        return { path: moduleName(file), namespace: 'built' };
      const external = (found: string) => ({ path: pathToFileURL(found).href, external: true });
      if (Object.hasOwn(entryPoints, path)) return { path: String(entryPoints[path]), external: true };
      if (path.startsWith('pitchpole/')) return external(resolvePackage(path));
      const found = await plugin.resolve(path, { kind, importer, resolveDir, pluginData: externals });
      if (found.errors.length > 0 || found.external) return found;
      return isExternal(found.path) ? external(found.path) : found;
    });
    plugin.onLoad({ filter: /./, namespace: 'built' }, ({ path }) => ({
      contents: `import { '${path}' as all } from ${JSON.stringify(builtUrl)};
export const { ${Object.keys(built[path] ?? {})} } = all;`,
    }));
  },
};

const loaders: Readonly<Record<string, Loader>> = {
  '.ts': 'ts',
  '.mts': 'ts',
  '.cts': 'ts',
  '.tsx': 'tsx',
  '.jsx': 'jsx',
};

/** Loads each file or its replacement, and keeps `import.meta.url` pointing at the original location. */
const sources = (texts: ReadonlyMap<string, string>, files: string[]): Plugin => ({
  name: 'sources',
  setup(plugin) {
    plugin.onLoad({ filter: /\.[cm]?[jt]sx?$/ }, ({ path }) => {
      files.push(path);
      const text = texts.get(path) ?? readFileSync(path, 'utf8');
      return {
        contents: text.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href)),
        loader: loaders[extname(path)] ?? 'js',
      };
    });
  },
});
