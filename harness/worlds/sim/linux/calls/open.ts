/** Opens and creates files. Permissions are kept, but not checked. */
import { createFileContent } from '../../disk/file-content.ts';
import { Errno, FileType, isFile, isFolder, permissionBits, typeOf } from '../abi.ts';
import { resizeContent } from '../files/contents.ts';
import { Inode } from '../files/inode.ts';
import { existing, noteFound } from '../files/lookup.ts';
import { canWrite } from '../files/open-files.ts';
import type { Place } from '../files/walk.ts';
import { Open } from '../x86-64.ts';
import type { Call, Handlers } from './call.ts';
import { create } from './names.ts';

const memoryClosesOnExec = 1;

export const openCalls: Handlers = {
  open: (call) => open(call, call.place(0, follows(call.int(1))), call.int(1), call.int(2)),
  openat: (call) => open(call, call.placeAt(0, follows(call.int(2))), call.int(2), call.int(3)),
  creat: (call) => open(call, call.place(0, true), Open.create | Open.writeOnly | Open.truncate, call.int(1)),
  memfd_create(call) {
    const inode = new Inode(1, '', { mode: FileType.file | 0o777 });
    inode.content = createFileContent();
    return install(call, inode, Open.readWrite | (call.int(1) & memoryClosesOnExec ? Open.closeOnExec : 0));
  },
};

const mustBeNew = (flags: number): boolean => (flags & Open.create) !== 0 && (flags & Open.exclusive) !== 0;
const follows = (flags: number): boolean => !(flags & Open.noFollow) && !mustBeNew(flags);

function open(call: Call, place: Place<Inode>, flags: number, mode: number): number {
  const { system } = call;
  // Many file systems lack O_TMPFILE, so programs fall back to a named file.
  if (flags & Open.temporary) throw new Errno('EOPNOTSUPP');
  if (flags & Open.create && place.needsFolder) throw new Errno('EISDIR');
  if (place.found !== undefined) {
    if (flags & Open.create && !mustBeNew(flags)) system.machine.spared.renewedName(place.found.content);
    else noteFound(call, place.found);
  }
  if (mustBeNew(flags) || (flags & Open.create && place.found === undefined)) {
    return install(call, create(call, place, FileType.file | (mode & permissionBits)), flags);
  }
  const inode = existing(place);
  if (flags & Open.directory && !isFolder(inode)) throw new Errno('ENOTDIR');
  if (flags & Open.path) return install(call, inode, flags);
  const { descriptor } = inode.original;
  if (descriptor !== undefined) return system.link.perform('duplicate', [descriptor, flags]).values[0];

  const changes = canWrite({ flags }) || (flags & Open.truncate) !== 0;
  if (inode.target !== undefined) throw new Errno('ELOOP');
  if (typeOf(inode) === FileType.socket) throw new Errno('ENXIO');
  if (isFolder(inode) && (changes || flags & Open.create)) throw new Errno('EISDIR');
  if (isFile(inode) && changes) {
    system.tree.requireWritable(place.path);
    system.tree.store(inode);
    if (flags & Open.truncate) resizeContent(system, inode, 0, 'truncate');
  }
  return install(call, inode, flags);
}

function install({ system: { files, link } }: Call, inode: Inode, flags: number): number {
  if (canWrite({ flags })) inode.isAppendedTo = (flags & Open.append) !== 0;
  return link.perform('install', [files.open(inode, flags).handle, flags | Open.largeFile]).values[0];
}
