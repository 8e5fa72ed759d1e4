/** Finds files as one process sees them: the container's tree, with its own view of `/proc`. */
import { Errno, isFile, isFolder } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { Inode } from './inode.ts';
import { procEntry, procNames } from './proc.ts';
import { type Place, walk } from './walk.ts';

/** @param folder where a relative path starts */
export function lookUp(caller: Caller, folder: Inode, given: string, followsLast: boolean): Place<Inode> {
  const { tree, gaps } = caller.system;
  const isAbsolute = given.startsWith('/');
  if (!isAbsolute && !isFolder(folder)) throw new Errno('ENOTDIR');
  const start = isAbsolute ? '/' : tree.pathOf(folder);
  if (start === undefined) throw new Errno('ENOENT');
  const find = (path: string): Inode | undefined => {
    const inode = inodeAt(caller, path);
    if (inode === undefined && /^\/(proc|sys)\//.test(path)) gaps.absentSystemFile(isAbsolute ? given : path);
    return inode;
  };
  return walk(find, start, given, followsLast);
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
  const entry = path.startsWith('/proc/') ? procEntry(caller, path) : undefined;
  return entry === undefined ? caller.system.tree.find(path) : new Inode(1, path, entry);
}

export const namesIn = (caller: Caller, folder: string): readonly string[] => [
  ...caller.system.tree.list(folder),
  ...procNames(caller, folder),
];
