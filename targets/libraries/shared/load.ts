/** Where a library is found: in the project in whose folder pitchpole runs, else beside pitchpole itself. The program depends on none. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { cwd } from 'node:process';
import { pathToFileURL } from 'node:url';
import type { Environment } from '../../../harness/core/model/node.ts';
import { loadLibrary } from '../../../harness/sim/library/library.ts';

/** A package, and the major version whose interface its adapter speaks. Others are often there for somebody else's sake. */
export interface Package {
  readonly name: string;
  readonly major: number;
}

/** The address of a module from which it is found; undefined where it is not installed. */
function addressOf({ name, major }: Package): string | undefined {
  const project = pathToFileURL(join(cwd(), 'node.js')).href;
  return [project, import.meta.url].find((from) => majorOf(name, from) === major);
}

function majorOf(name: string, from: string): number | undefined {
  const folders = createRequire(from).resolve.paths(name) ?? [];
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync);
  if (manifest === undefined) return undefined;
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version?: string };
  return Number.parseInt(version ?? '', 10);
}

/** What has to be typed before its nodes can start. */
export const installOf = (wanted: Package) => (): string | undefined =>
  addressOf(wanted) === undefined ? `npm install --save-dev ${wanted.name}@${wanted.major}` : undefined;

/** @param file a module within the package, where its main one asks for more than a simulated process has */
export const load = <T>(wanted: Package, environment: Environment, file = ''): T =>
  loadLibrary<T>(`${wanted.name}${file}`, environment, addressOf(wanted) ?? import.meta.url);
