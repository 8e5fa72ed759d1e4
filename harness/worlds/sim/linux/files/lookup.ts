/** Finds files as one process sees them: the container's tree, with its own view of `/proc`. */
import { Errno, isFile, isFolder } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { lackingFile } from '../proc/absent.ts';
import { procInode, procNames } from '../proc/proc.ts';
import type { Inode } from './inode.ts';
import { type FollowsLast, type Place, walk } from './walk.ts';

/** @param folder where a relative path starts */
export function lookUp(caller: Caller, folder: Inode, given: string, followsLast: FollowsLast): Place<Inode> {
  const { tree, gaps, listings } = caller.system;
  const isAbsolute = given.startsWith('/');
  if (!isAbsolute && !isFolder(folder)) throw new Errno('ENOTDIR');
  const start = isAbsolute ? '/' : tree.pathOf(folder);
  // A folder that has been removed is empty, but can still describe itself.
  if (start === undefined && given === '.') return { path: '', found: folder, needsFolder: false, dots: '.' };
  if (start === undefined) throw new Errno('ENOENT');
  const noteAbsent = (path: string, rest: readonly string[]): void => {
    const file = lackingFile(path, rest);
    if (file !== undefined) gaps.missingFile(file);
  };
  const place = walk((path) => inodeAt(caller, path), start, given, followsLast, noteAbsent);
  if (place.found === undefined) listings.missed(given);
  return place;
}

/** Call it when a program learns that a file exists. That is all that an empty file has to tell. */
export function noteFound({ system }: Caller, inode: Inode): void {
  if (isFile(inode) && inode.size() === 0) system.machine.spared.sawName(inode.content);
}

export function existing({ found }: Place<Inode>): Inode {
  if (found === undefined) throw new Errno('ENOENT');
  return found;
}

export function inodeAt(caller: Caller, path: string): Inode | undefined {
  return (path.startsWith('/proc/') ? procInode(caller, path) : undefined) ?? caller.system.tree.find(path);
}

export const namesIn = (caller: Caller, folder: string): readonly string[] => [
  ...caller.system.tree.list(folder),
  ...procNames(caller, folder),
];
