/** Creates, links, renames and removes names. */
import { isWithin } from '../../node/fs/paths.ts';
import { At, Errno, FileType, hex, isFolder, Missing, permissionBits, typeOf } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import type { Place } from '../files/walk.ts';
import type { Call, Handlers, Reply } from './call.ts';

type Name = Place<Inode>;

const noReplace = 1;

export const nameCalls: Handlers = {
  mkdir: (call) => makeFolder(call, call.place(0, false), call.int(1)),
  mkdirat: (call) => makeFolder(call, call.placeAt(0, false), call.int(2)),
  mknod: (call) => makeNode(call, call.place(0, false), call.int(1)),
  mknodat: (call) => makeNode(call, call.placeAt(0, false), call.int(2)),
  symlink: (call) => makeLink(call, call.place(1, false)),
  symlinkat: (call) => makeLink(call, call.placeAt(1, false)),
  readlink: (call) => readLink(call, call.place(0, false), 1),
  readlinkat: (call) => readLink(call, call.placeAt(0, false), 2),
  link: (call) => link(call, existing(call.place(0, false)), call.place(1, false)),
  linkat: (call) => link(call, existing(call.placeAt(0, (call.int(4) & At.follow) !== 0)), call.placeAt(2, false)),
  rename: (call) => rename(call, call.place(0, false), call.place(1, false), 0),
  renameat: (call) => rename(call, call.placeAt(0, false), call.placeAt(2, false), 0),
  renameat2: (call) => rename(call, call.placeAt(0, false), call.placeAt(2, false), call.int(4)),
  unlink: (call) => remove(call, call.place(0, false), false),
  rmdir: (call) => remove(call, call.place(0, false), true),
  unlinkat: (call) => remove(call, call.placeAt(0, false), (call.int(2) & At.removeFolder) !== 0),
};

/** Creates an inode under a new name. `target` is set for a symbolic link. */
export function create({ system, process }: Call, name: Name, mode: number, target?: string): Inode {
  const { uid, gid, umask } = process;
  if (name.found !== undefined) throw new Errno('EEXIST');
  if (name.needsFolder && !isFolder({ mode })) throw new Errno('ENOENT');
  return system.tree.create(
    name.path,
    target === undefined ? { mode: mode & ~umask, uid, gid } : { mode, uid, gid, target },
  );
}

function makeFolder(call: Call, name: Name, mode: number): Reply {
  create(call, name, FileType.folder | (mode & permissionBits));
  return 0;
}

function makeNode(call: Call, name: Name, mode: number): Reply {
  const type = typeOf({ mode }) || FileType.file;
  if (type !== FileType.file && type !== FileType.socket) throw new Missing('EPERM', 'a named pipe or a device');
  create(call, name, type | mode);
  return 0;
}

function makeLink(call: Call, name: Name): Reply {
  const target = call.text(0);
  if (target === '') throw new Errno('ENOENT');
  create(call, name, FileType.link | 0o777, target);
  return 0;
}

/** Performs `readlink`. `buffer` is the position of the buffer argument, and the next argument is its size. */
function readLink(call: Call, name: Name, buffer: number): Reply {
  const { target, content } = existing(name);
  const room = call.int(buffer + 1);
  if (target === undefined || room <= 0) throw new Errno('EINVAL');
  call.system.machine.spared.sawName(content);
  const bytes = Buffer.from(target).subarray(0, room);
  return call.output(buffer, bytes, bytes.length);
}

function link({ system: { tree } }: Call, inode: Inode, to: Name): Reply {
  if (to.found !== undefined) throw new Errno('EEXIST');
  if (isFolder(inode)) throw new Errno('EPERM');
  tree.link(inode.lastPath, to.path);
  return 0;
}

function rename(call: Call, from: Name, to: Name, flags: number): Reply {
  const { tree } = call.system;
  if (flags & ~noReplace) throw new Missing('EINVAL', `flags ${hex(flags)}`);
  const inode = existing(from);
  if (flags & noReplace && to.found !== undefined) throw new Errno('EEXIST');
  if (inode === to.found) return 0;
  if (to.needsFolder && !isFolder(inode)) throw new Errno('ENOTDIR');
  if (isWithin(to.path, from.path)) throw new Errno('EINVAL');
  if (isWithin(from.path, to.path)) throw new Errno('ENOTEMPTY');
  if (tree.isMountPoint(from.path)) throw new Errno('EBUSY');
  if (to.found !== undefined) requireRemovable(call, to, isFolder(inode));
  tree.rename(from.path, to.path);
  return 0;
}

function remove(call: Call, name: Name, asFolder: boolean): Reply {
  requireRemovable(call, name, asFolder);
  call.system.tree.remove(name.path);
  return 0;
}

function requireRemovable({ system: { tree } }: Call, name: Name, asFolder: boolean): void {
  if (isFolder(existing(name)) !== asFolder) throw new Errno(asFolder ? 'ENOTDIR' : 'EISDIR');
  if (tree.isMountPoint(name.path)) throw new Errno('EBUSY');
  if (asFolder && tree.list(name.path).length > 0) throw new Errno('ENOTEMPTY');
}
