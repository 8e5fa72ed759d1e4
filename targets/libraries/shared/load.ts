/** Loads a library from the user's project or, failing that, from next to pitchpole. None is a dependency of pitchpole. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { cwd } from 'node:process';
import { pathToFileURL } from 'node:url';
import type { Environment } from '#harness/core/model/node';
import { loadLibrary } from '#harness/worlds/sim/library/library';

/** A package and the major versions that its adapter supports. Other versions are often present as transitive dependencies. */
export interface Package {
  readonly name: string;
  /** The newest comes first. */
  readonly majors: readonly number[];
}

/** The URL of a module from which the package resolves, or undefined if it is not installed. */
function resolveBase({ name, majors }: Package): string | undefined {
  const project = pathToFileURL(join(cwd(), 'node.js')).href;
  return [project, import.meta.url].find((from) => majors.some((major) => major === majorOf(name, from)));
}

function majorOf(name: string, from: string): number | undefined {
  const folders = createRequire(from).resolve.paths(name) ?? [];
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync);
  if (manifest === undefined) return undefined;
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version?: string };
  return Number.parseInt(version ?? '', 10);
}

/** Implements `Target.install`: returns the install command if the package is missing. */
export const installOf = (wanted: Package) => (): string | undefined =>
  resolveBase(wanted) === undefined ? `npm install --save-dev ${wanted.name}@${wanted.majors[0]}` : undefined;

/** @param file a module inside the package, if the main module needs APIs that the simulator lacks */
export const load = <T>(wanted: Package, environment: Environment, file = ''): T =>
  loadLibrary<T>(`${wanted.name}${file}`, environment, resolveBase(wanted) ?? import.meta.url);
