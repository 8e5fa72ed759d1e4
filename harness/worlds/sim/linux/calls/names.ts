/** Creates, links, renames and removes names. */
import { dirname } from 'node:path';
import { isWithin } from '../../node/fs/paths.ts';
import { At, Errno, FileType, hex, isFolder, Missing, typeOf } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import type { Place } from '../files/walk.ts';
import type { Entry } from '../image/layer.ts';
import type { Call, Handlers, Reply } from './call.ts';

type Name = Place<Inode>;

const Rename = { noReplace: 1, exchange: 2, whiteout: 4 };
const setGroupId = 0o2000;

export const nameCalls: Handlers = {
  mkdir: (call) => makeFolder(call, call.place(0, 'never'), call.int(1)),
  mkdirat: (call) => makeFolder(call, call.placeAt(0, 'never'), call.int(2)),
  mknod: (call) => makeNode(call, call.place(0, 'never'), call.int(1)),
  mknodat: (call) => makeNode(call, call.placeAt(0, 'never'), call.int(2)),
  symlink: (call) => makeLink(call, call.place(1, 'never')),
  symlinkat: (call) => makeLink(call, call.placeAt(1, 'never')),
  readlink: (call) => readLink(call, call.place(0, false), 1),
  readlinkat: (call) => readLink(call, call.placeAt(0, false), 2),
  link: (call) => link(call, existing(call.place(0, false)), call.place(1, 'never')),
  linkat(call) {
    const flags = call.int(4);
    if (flags & ~(At.follow | At.emptyPath)) throw new Errno('EINVAL');
    return link(call, call.inodeAt(0, flags & At.follow ? flags : flags | At.noFollow), call.placeAt(2, 'never'));
  },
  rename: (call) => rename(call, call.place(0, 'never'), call.place(1, 'never'), 0),
  renameat: (call) => rename(call, call.placeAt(0, 'never'), call.placeAt(2, 'never'), 0),
  renameat2: (call) => rename(call, call.placeAt(0, 'never'), call.placeAt(2, 'never'), call.int(4)),
  unlink: (call) => remove(call, call.place(0, 'never'), false),
  rmdir: (call) => remove(call, call.place(0, 'never'), true),
  unlinkat(call) {
    if (call.int(2) & ~At.removeFolder) throw new Errno('EINVAL');
    return remove(call, call.placeAt(0, 'never'), call.int(2) !== 0);
  },
};

/** Creates an inode under a new name. `target` is set for a symbolic link. */
export function create(call: Call, name: Name, mode: number, target?: string): Inode {
  const { tree } = call.system;
  if (name.found !== undefined) throw new Errno('EEXIST');
  if (name.needsFolder && !isFolder({ mode })) throw new Errno('ENOENT');
  const entry = newEntry(call, tree.find(dirname(name.path)), mode);
  return tree.create(name.path, target === undefined ? entry : { ...entry, mode, target });
}

/** The mode and the owner of a new file in a folder. */
export function newEntry({ process: { uid, gid, umask } }: Call, folder: Inode | undefined, mode: number): Entry {
  if (folder === undefined || !(folder.mode & setGroupId)) return { mode: mode & ~umask, uid, gid };
  return { mode: (mode & ~umask) | (isFolder({ mode }) ? setGroupId : 0), uid, gid: folder.gid };
}

function makeFolder(call: Call, name: Name, mode: number): Reply {
  create(call, name, FileType.folder | (mode & 0o1777));
  return 0;
}

function makeNode(call: Call, name: Name, mode: number): Reply {
  const type = typeOf({ mode }) || FileType.file;
  if (type === FileType.device || type === FileType.blockDevice) throw new Missing('EPERM', 'a device');
  if (type !== FileType.file && type !== FileType.socket && type !== FileType.pipe)
    throw new Errno(type === FileType.folder ? 'EPERM' : 'EINVAL');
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
  if (to.needsFolder) throw new Errno('ENOENT');
  if (isFolder(inode)) throw new Errno('EPERM');
  // Pipes and sockets without a name are on file systems of their own.
  if (inode.lastPath === '') throw new Errno('EXDEV');
  tree.link(inode, to.path);
  return 0;
}

function rename(call: Call, from: Name, to: Name, flags: number): Reply {
  const { tree } = call.system;
  if (flags & Rename.whiteout) throw new Missing('EINVAL', `flags ${hex(flags)}`);
  if (![0, Rename.noReplace, Rename.exchange].includes(flags)) throw new Errno('EINVAL');
  if ((from.dots ?? to.dots) !== undefined) throw new Errno('EBUSY');
  if (flags === Rename.exchange) return exchange(call, from, to);
  const inode = existing(from);
  if (flags === Rename.noReplace && to.found !== undefined) throw new Errno('EEXIST');
  if ((from.needsFolder || to.needsFolder) && !isFolder(inode)) throw new Errno('ENOTDIR');
  if (inode === to.found) return 0;
  if (isWithin(to.path, from.path)) throw new Errno('EINVAL');
  if (isWithin(from.path, to.path)) throw new Errno('ENOTEMPTY');
  if (tree.isMountPoint(from.path)) throw new Errno('EBUSY');
  if (to.found !== undefined) requireRemovable(call, to, isFolder(inode));
  tree.rename(from.path, to.path);
  return 0;
}

function exchange({ system: { tree } }: Call, one: Name, other: Name): Reply {
  if (existing(one) === existing(other)) return 0;
  if (isWithin(one.path, other.path) || isWithin(other.path, one.path)) throw new Errno('EINVAL');
  if (tree.isMountPoint(one.path) || tree.isMountPoint(other.path)) throw new Errno('EBUSY');
  tree.exchange(one.path, other.path);
  return 0;
}

function remove(call: Call, name: Name, asFolder: boolean): Reply {
  if (asFolder && name.dots !== undefined) throw new Errno(name.dots === '.' ? 'EINVAL' : 'ENOTEMPTY');
  if (name.needsFolder && !isFolder(existing(name))) throw new Errno('ENOTDIR');
  requireRemovable(call, name, asFolder);
  call.system.tree.requireWritable(name.path);
  call.system.tree.remove(name.path);
  return 0;
}

function requireRemovable({ system: { tree } }: Call, name: Name, asFolder: boolean): void {
  if (isFolder(existing(name)) !== asFolder) throw new Errno(asFolder ? 'ENOTDIR' : 'EISDIR');
  if (tree.isMountPoint(name.path)) throw new Errno('EBUSY');
  if (asFolder && tree.list(name.path).length > 0) throw new Errno('ENOTEMPTY');
}
