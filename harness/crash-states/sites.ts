/** Names files and operations in the same way in every run, although paths have counters and random parts. */

import { type FileId, type FileOperation, type FileTrace, filesIn, pathOfFile } from '../core/disks/disk.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import { asserted, itemAt } from '../core/util/asserted.ts';
import { groupBy } from '../core/util/groups.ts';

export interface Sites {
  /** Such as `wal/N.log`. */
  ofFile(file: FileId, path: string): string;
  /** The last file operation among the first `count`, such as `sync:wal/N.log`. */
  before(count: number): string;
  /** The same, but all that goes into writing a file is a `write`. Which part does the harm depends on the kind of crash. */
  causeBefore(count: number): string;
}

export const shortPath = (path: string): string => path.replace(/^\.\//, '');

const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
const token = /(?=[a-z]*\d)[a-z\d]{16,}|(?=[a-f]*\d)[a-f\d]{8,}/gi;

const patternOf = (path: string): string =>
  shortPath(path)
    .replace(uuid, 'N')
    .replace(token, 'N')
    .replace(/\d+/g, 'N')
    .replace(/[^\w./-]/g, '_');

export function sitesOf(trace: FileTrace): Sites {
  const { operations } = trace;
  const { names } = PageCache.after(trace);
  const lasting = new Set(
    filesIn(names).map((file) => patternOf(asserted(pathOfFile(names, file), 'a listed file has a name'))),
  );
  const onFiles = operations.filter(({ file }) => file !== undefined);
  const byPattern = groupBy(onFiles, ({ path }) => patternOf(path));
  const recurring = new Set(
    [...byPattern].flatMap(([pattern, uses]) => (uses.some(({ file }) => file !== uses[0].file) ? pattern : [])),
  );
  const renames = groupBy(
    onFiles.filter(({ kind }) => kind === 'rename'),
    ({ file }) => file,
  );

  /** A name that one file had for a while may be random, so that file is named after what became of it. */
  function ofFile(file: FileId, path: string): string {
    const pattern = patternOf(path);
    if (lasting.has(pattern) || recurring.has(pattern)) return pattern;
    const rename = renames.get(file)?.at(-1);
    if (rename === undefined || rename.path === path) return 'temporary';
    const isBackup = rename.path.startsWith(path);
    return isBackup ? pattern : `${patternOf(rename.path)}.new`;
  }
  function siteBefore(count: number, nameOf: (kind: FileOperation['kind']) => string): string {
    for (let position = count - 1; position >= 0; position--) {
      const { kind, file, path } = itemAt(operations, position);
      if (kind !== 'send') return `${nameOf(kind)}:${file === undefined ? patternOf(path) : ofFile(file, path)}`;
    }
    return 'start';
  }
  return {
    ofFile,
    before: (count) => siteBefore(count, (kind) => kind),
    causeBefore: (count) => siteBefore(count, (kind) => (kind === 'rename' || kind === 'remove' ? kind : 'write')),
  };
}
