/**
 * Node's module resolution. The host's resolver cannot be used: it knows only the `require` conditions, and tsx and
 * vitest change it. Like a bundler, this one also lets ES modules omit extensions.
 */

import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { memoize } from 'es-toolkit';
import { resolveExports, resolveImports } from 'resolve-pkg-maps';
import { outsideProcess } from '../process.ts';
import {
  isTypeScript,
  type ModuleFiles,
  moduleFolders,
  type Package,
  packageOf,
  typeScriptProjectOf,
} from './packages.ts';

export type ImportKind = 'require' | 'import';

/** Returns a path without links, `node:name` for a built-in module, or undefined if nothing is found. */
export type Resolver = (specifier: string, importer: string, kind: ImportKind) => string | undefined;

export interface ResolverOptions {
  /** Export conditions in addition to Node's own. */
  readonly conditions: readonly string[];
  readonly aliases: Readonly<Record<string, string>>;
  /** The folders of `NODE_PATH`, which are searched after `node_modules`. */
  readonly searchPath: readonly string[];
}

export const createResolver =
  (files: ModuleFiles, options: ResolverOptions): Resolver =>
  (specifier, importer, kind) => {
    const conditions = [kind, 'node', 'module-sync', ...options.conditions];
    return outsideProcess(() => resolveSpecifier(files, specifier, importer, { ...options, conditions }));
  };

const sharedResolvers = new WeakMap<ModuleFiles, (options: string) => Resolver>();

/** For files that never change. Its answers last for all runs of the thread. */
export function sharedResolver(files: ModuleFiles, options: ResolverOptions): Resolver {
  const byOptions = sharedResolvers.get(files) ?? memoize((json) => cached(createResolver(files, JSON.parse(json))));
  sharedResolvers.set(files, byOptions);
  return byOptions(JSON.stringify(options));
}

function cached(resolver: Resolver): Resolver {
  const cacheFor = (kind: ImportKind) =>
    memoize((importer) => memoize((specifier) => resolver(specifier, importer, kind)));
  const caches = { require: cacheFor('require'), import: cacheFor('import') };
  return (specifier, importer, kind) => caches[kind](importer)(specifier);
}

function resolveSpecifier(
  files: ModuleFiles,
  specifier: string,
  importer: string,
  options: ResolverOptions,
): string | undefined {
  const { conditions, aliases, searchPath } = options;
  if (isBuiltin(specifier)) return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
  const folder = dirname(importer);
  if (specifier.startsWith('file:')) return findModule(files, fileURLToPath(specifier));
  if (isPath(specifier)) {
    const path = resolve(folder, specifier);
    return /(?:^|\/)\.{0,2}$/.test(specifier) ? findInFolder(files, path) : findModule(files, path);
  }

  if (isTypeScript(importer)) {
    const onHost = dirname(files.sourceOf(importer) ?? importer);
    const candidates = typeScriptProjectOf(onHost).candidates(specifier);
    const mapped = firstFound(candidates, (path) => findModule(files, resolve(folder, relative(onHost, path))));
    if (mapped !== undefined) return mapped;
  }
  const scope = packageOf(files, folder);
  if (specifier.startsWith('#') && scope?.imports !== undefined) {
    const from = join(scope.folder, 'package.json');
    const targets = resolveImports(scope.imports, specifier, conditions);
    return firstFound(targets, (target) => resolveSpecifier(files, target, from, options));
  }

  const written = packageNameOf(specifier);
  const subpath = specifier.slice(written.length + 1);
  const name = Object.hasOwn(aliases, written) ? (aliases[written] as string) : written;
  if (scope?.name === written && scope.exports) return findExport(files, scope, subpath, conditions);
  const homes = isAbsolute(name)
    ? [name]
    : [...moduleFolders(folder), ...searchPath].map((modules) => join(modules, name));
  return firstFound(homes, (home) => {
    const found = files.packageAt(home);
    return found?.exports ? findExport(files, found, subpath, conditions) : findModule(files, join(home, subpath));
  });
}

export const isPath = (specifier: string): boolean => /^\.\.?(?:\/|$)/.test(specifier) || isAbsolute(specifier);

export const packageNameOf = (specifier: string): string =>
  specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');

function findExport(
  files: ModuleFiles,
  { folder, exports }: Package,
  subpath: string,
  conditions: readonly string[],
): string | undefined {
  return firstFound(resolveExports(exports ?? {}, subpath, conditions), (target) =>
    findFile(files, join(folder, target)),
  );
}

export const findModule = (files: ModuleFiles, path: string): string | undefined =>
  findFile(files, path) ?? findInFolder(files, path);

const extensions = ['', '.js', '.json', '.node', '.ts', '.tsx'];

function findFile(files: ModuleFiles, path: string): string | undefined {
  // TypeScript files import each other by the names of their compiled forms.
  const candidates = [...extensions.map((extension) => path + extension), path.replace(/\.([cm]?)js$/, '.$1ts')];
  const file = candidates.find(files.isFile);
  return file === undefined ? undefined : files.realPath(file);
}

function findInFolder(files: ModuleFiles, folder: string): string | undefined {
  const main = files.packageAt(folder)?.main;
  const entries = typeof main === 'string' && main !== '' ? [main, join(main, 'index'), 'index'] : ['index'];
  return firstFound(entries, (entry) => findFile(files, join(folder, entry)));
}

function firstFound(
  candidates: readonly string[],
  find: (candidate: string) => string | undefined,
): string | undefined {
  for (const candidate of candidates) {
    const found = find(candidate);
    if (found !== undefined) return found;
  }
  return undefined;
}
