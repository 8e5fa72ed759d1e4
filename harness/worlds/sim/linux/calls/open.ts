/**
 * Opens and creates files. Permissions are kept, but not checked: a mount loses its owners, so a check could fail
 * wrongly.
 */
import { createFileContent } from '../../disk/file-content.ts';
import { Errno, FileType, hex, isFile, isFolder, isPipe, Missing, permissionBits, typeOf } from '../abi.ts';
import { resizeContent } from '../files/contents.ts';
import { Inode } from '../files/inode.ts';
import { existing, noteFound } from '../files/lookup.ts';
import { canWrite } from '../files/open-files.ts';
import type { Place } from '../files/walk.ts';
import { Open } from '../x86-64.ts';
import type { Call, Handlers } from './call.ts';
import { create, newEntry } from './names.ts';

/** With `allowSealing`, the seals themselves are noted as missing when they are added. */
const MemoryFlag = { closeOnExec: 1, allowSealing: 2, hugePages: 4 };
const maxMemoryNameSize = 250;
/** `O_PATH` makes `open` ignore all others. */
const pathFlags = Open.path | Open.directory | Open.noFollow | Open.closeOnExec;

export const openCalls: Handlers = {
  open: (call) => open(call, (follows) => call.place(0, follows), call.int(1), call.int(2)),
  openat: (call) => open(call, (follows) => call.placeAt(0, follows), call.int(2), call.int(3)),
  creat: (call) => open(call, () => call.place(0, true), Open.create | Open.writeOnly | Open.truncate, call.int(1)),
  memfd_create(call) {
    const [name, flags] = [call.text(0), call.int(1)];
    if (flags & MemoryFlag.hugePages) throw new Missing('EINVAL', `flags ${hex(flags)}`);
    if (flags & ~(MemoryFlag.closeOnExec | MemoryFlag.allowSealing)) throw new Errno('EINVAL');
    if (Buffer.byteLength(name) >= maxMemoryNameSize) throw new Errno('EINVAL');
    const { uid, gid } = call.process;
    const inode = new Inode(call.system.tree.nextNumber(), `/memfd:${name}`, { mode: FileType.file | 0o777, uid, gid });
    inode.content = createFileContent();
    return install(call, inode, Open.readWrite | (flags & MemoryFlag.closeOnExec ? Open.closeOnExec : 0));
  },
  // Docker's default seccomp profile refuses it too.
  io_uring_setup({ system }) {
    system.gaps.askedForRing();
    throw new Errno('EPERM');
  },
};

function open(call: Call, find: (followsLast: boolean) => Place<Inode>, given: number, mode: number): number {
  const flags = given & Open.path ? given & pathFlags : given;
  const creates = (flags & Open.create) !== 0;
  const mustBeNew = creates && (flags & Open.exclusive) !== 0;
  const place = find(!(flags & Open.noFollow) && !mustBeNew);
  const fileMode = FileType.file | (mode & permissionBits);
  if (flags & Open.temporary) return openUnnamed(call, existing(place), flags, fileMode);
  if (creates && place.needsFolder) throw new Errno('EISDIR');
  if (place.found !== undefined) {
    if (creates && !mustBeNew) call.system.machine.spared.renewedName(place.found.content);
    else noteFound(call, place.found);
  }
  if (mustBeNew || (creates && place.found === undefined)) return install(call, create(call, place, fileMode), flags);
  return openExisting(call, existing(place), flags);
}

function openExisting(call: Call, inode: Inode, flags: number): number {
  const { descriptor, device, ignoresWrites } = inode.original;
  if (flags & Open.directory && !isFolder(inode)) throw new Errno('ENOTDIR');
  if (flags & Open.path) return install(call, inode, flags);
  if (descriptor !== undefined) {
    call.system.link.add('duplicate', [descriptor.number, flags, descriptor.process]);
    return 0;
  }

  const changes = canWrite({ flags }) || (flags & Open.truncate) !== 0;
  if (inode.target !== undefined) throw new Errno('ELOOP');
  // A container has no terminal.
  if (typeOf(inode) === FileType.socket || device === 'terminal') throw new Errno('ENXIO');
  if (isFolder(inode) && (changes || flags & Open.create)) throw new Errno('EISDIR');
  if (flags & Open.direct && !isFile(inode)) throw new Errno('EINVAL');
  if (isFile(inode) && changes && !ignoresWrites) {
    prepareChange(call, inode, 'open');
    if (flags & Open.truncate) resizeContent(call.system, inode, 0, 'truncate');
  }
  return install(call, inode, flags);
}

/** Makes a file's contents changeable. Unlike Linux, that works for a running program too, which keeps its old code. */
export function prepareChange({ system: { tree, mappings, gaps } }: Call, inode: Inode, callName: string): void {
  tree.requireWritable(inode.lastPath);
  // Such a mapping shows the host's file, which never changes.
  if (inode.content === undefined && inode.memory === undefined && mappings.shows(inode))
    gaps.missingCall(callName, 'a file of the image or a mount that is already mapped');
  tree.store(inode);
}

function openUnnamed(call: Call, folder: Inode, flags: number, mode: number): number {
  if (!(flags & Open.directory) || flags & Open.create || !canWrite({ flags })) throw new Errno('EINVAL');
  if (!isFolder(folder)) throw new Errno('ENOTDIR');
  const inode = call.system.tree.createUnnamed(folder.lastPath, newEntry(call, folder, mode));
  inode.isLinkable = !(flags & Open.exclusive);
  return install(call, inode, flags);
}

/** The kernel chooses the descriptor, and returns that to the program in place of 0. */
function install({ system: { files, link } }: Call, inode: Inode, flags: number): number {
  if (canWrite({ flags })) inode.isAppendedTo = (flags & Open.append) !== 0;
  const { handle } = files.open(inode, flags);
  if (flags & Open.path) link.add('install', [handle, flags]);
  else link.add('install', [handle, flags | Open.largeFile, isPipe(inode) ? inode.number : 0]);
  return 0;
}
