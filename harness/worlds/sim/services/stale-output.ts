/** The simulator runs no `RUN`, and takes compiled code from this machine. That must not be older than its sources. */
import { readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { hostStats } from '../node/fs/host.ts';
import type { Image } from '../node/fs/image.ts';
import { filesOfImage } from '../node/loader/packages.ts';
import { findModule } from '../node/loader/resolve.ts';

/** A checkout or an unpacked archive writes its files one after another. */
const toleranceMs = 2000;

/**
 * Compares each file in the entry file's output folder with the TypeScript file of the same path, in `src` or beside that folder.
 *
 * @returns a clause such as "`dist/main.js` is older than `src/main.ts`", or undefined
 */
export function describeStaleOutput(image: Image, entry: string): string | undefined {
  const main = image.sourceOf(findModule(filesOfImage(image), entry) ?? entry);
  const borrowed = main && image.borrowedFolderOf(main);
  const folder = resolve(image.root, borrowed ?? '');
  if (borrowed === undefined || hostStats(folder)?.isDirectory() !== true) return undefined;
  const modifiedAt = (path: string): number => hostStats(path)?.mtimeMs ?? 0;
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()) {
    if (!/\.[cm]?js$/.test(name)) continue;
    const output = join(folder, name);
    const sources = ['src', '.'].map((place) => join(dirname(folder), place, name.replace(/js$/, 'ts')));
    const newer = sources.find((source) => modifiedAt(source) > modifiedAt(output) + toleranceMs);
    if (newer !== undefined)
      return `\`${relative(image.root, output)}\` is older than \`${relative(image.root, newer)}\``;
  }
  return undefined;
}
