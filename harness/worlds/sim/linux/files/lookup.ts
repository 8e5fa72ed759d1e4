/** Finds files as one process sees them: the container's tree, with its own `/proc/self`. */
import { isWithin } from '../../node/fs/paths.ts';
import { Errno, isFolder } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { linkEntry } from '../image/layer.ts';
import { Inode } from './inode.ts';
import { procSelf } from './proc-self.ts';
import { type Place, walk } from './walk.ts';

const self = '/proc/self';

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

export function existing({ found }: Place<Inode>): Inode {
  if (found === undefined) throw new Errno('ENOENT');
  return found;
}

export function inodeAt(caller: Caller, path: string): Inode | undefined {
  if (path === `/proc/${caller.process.id}`) return new Inode(1, path, linkEntry('self'));
  if (!path.startsWith(`${self}/`)) return caller.system.tree.find(path);
  const inner = path.slice(self.length);
  const entry = procSelf(caller, inner).find(inner);
  return entry && new Inode(1, path, entry);
}

export function namesIn(caller: Caller, folder: string): readonly string[] {
  if (!isWithin(folder, self)) return caller.system.tree.list(folder);
  const inner = folder.slice(self.length) || '/';
  return procSelf(caller, inner).list(inner);
}
