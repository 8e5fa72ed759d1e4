/** The files that modules are loaded from, with their `package.json` and `tsconfig.json`. */

import { readFileSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { memoize } from 'es-toolkit';
import { createPathsMatcher, getTsconfig, type TsConfigJson } from 'get-tsconfig';
import type { PathConditions, PathConditionsMap } from 'resolve-pkg-maps';
import type { Image } from '../fs/image.ts';
import type { Tree } from '../fs/tree.ts';

export interface Package {
  readonly folder: string;
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly exports?: PathConditions | null;
  readonly imports?: PathConditionsMap;
  /** Set in a package that only holds the binary for one platform. */
  readonly cpu?: unknown;
  readonly optionalDependencies?: object;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

/** Paths are those that the program sees. */
export interface ModuleFiles {
  isFile(path: string): boolean;
  realPath(path: string): string;
  readText(path: string): string;
  /** The file on this machine, unless the program has written it. */
  sourceOf(path: string): string | undefined;
  /** The package whose `package.json` is in `folder`. As in Node.js, it is read once. */
  packageAt(folder: string): Package | undefined;
}

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

const imageFiles = new WeakMap<Image, ModuleFiles>();

/** They never change, so all processes with this image share them. */
export function filesOfImage(image: Image): ModuleFiles {
  const files =
    imageFiles.get(image) ??
    withPackages({
      isFile: (path) => image.moduleAt(path) !== undefined,
      realPath: (path) => image.realPath(path),
      readText: (path) => textOf(readFileSync(image.moduleAt(path) as string)),
      sourceOf: memoize((path) => image.moduleAt(path)),
    });
  imageFiles.set(image, files);
  return files;
}

/** With what the node has written and deleted. */
export function filesOfTree(tree: Tree): ModuleFiles {
  const original = filesOfImage(tree.image);
  const isOriginal = (path: string): boolean => tree.isAsInImage(path) || !tree.hides(path);
  return withPackages({
    isFile: (path) => (isOriginal(path) ? original.isFile(path) : tree.find(path)?.kind === 'file'),
    realPath: (path) => (isOriginal(path) ? original.realPath(path) : path),
    readText(path) {
      const { stored } = isOriginal(path) ? {} : tree.get(path);
      return stored === undefined ? original.readText(path) : textOf(stored.read());
    },
    sourceOf: (path) => (isOriginal(path) ? original.sourceOf(path) : undefined),
  });
}

const withPackages = (files: Omit<ModuleFiles, 'packageAt'>): ModuleFiles => ({
  ...files,
  packageAt: memoize((folder) => {
    const file = join(folder, 'package.json');
    return files.isFile(file) ? { ...JSON.parse(files.readText(file)), folder } : undefined;
  }),
});

/** The nearest package that contains `folder`. */
export function packageOf(files: ModuleFiles, folder: string): Package | undefined {
  if (basename(folder) === 'node_modules') return undefined;
  return files.packageAt(folder) ?? (dirname(folder) === folder ? undefined : packageOf(files, dirname(folder)));
}

export const isDependency = (path: string): boolean => path.includes(`${sep}node_modules${sep}`);

export const isTypeScript = (path: string): boolean => /\.(?:[cm]?ts|tsx)$/.test(path);

/** The `node_modules` folders that are searched from `folder`, nearest first. */
export const moduleFolders = memoize((folder): readonly string[] => [
  ...(basename(folder) === 'node_modules' ? [] : [join(folder, 'node_modules')]),
  ...(dirname(folder) === folder ? [] : moduleFolders(dirname(folder))),
]);

export interface TypeScriptProject {
  readonly compilerOptions: TsConfigJson.CompilerOptions;
  /** The paths that `paths` and `baseUrl` give for a specifier. */
  candidates(specifier: string): readonly string[];
}

/** Its paths are those of this machine. */
export const typeScriptProjectOf = memoize((folder): TypeScriptProject => {
  const found = getTsconfig(folder);
  return {
    compilerOptions: found?.config.compilerOptions ?? {},
    candidates: (found && createPathsMatcher(found)) ?? (() => []),
  };
});
