/** Lists folders, and changes the working folder. */
import { dirname } from 'node:path';
import { isWithin } from '../../node/fs/paths.ts';
import { Errno, isFolder, Missing, roundUp, struct, typeOf } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing, inodeAt, namesIn } from '../files/lookup.ts';
import { childOf } from '../files/walk.ts';
import type { Call, Handlers, Reply } from './call.ts';
import { isPrivileged } from './identity.ts';

const headerSize = 19;
const encodeHeader = struct(headerSize, { inode: [0, 8], next: [8, 8], size: [16, 2], type: [18, 1] });

export const folderCalls: Handlers = {
  chdir: (call) => enter(call, existing(call.place(0, true))),
  fchdir: (call) => enter(call, call.inode(0)),
  // Entry points use `chroot --userspec=… /` only to change the user.
  chroot(call) {
    const path = pathOfFolder(call, existing(call.place(0, true)));
    if (!isPrivileged(call.process)) throw new Errno('EPERM');
    if (path !== '/') throw new Missing('EPERM', 'another root than `/`');
    return 0;
  },
  getcwd(call) {
    const bytes = Buffer.from(`${pathOfFolder(call, call.process.workingFolder)}\0`);
    if (bytes.length > call.long(1)) throw new Errno('ERANGE');
    return call.output(0, bytes, bytes.length);
  },
  getdents64(call) {
    const file = call.file(0, 'ENOTDIR');
    const folder = pathOfFolder(call, file.inode);
    if (file.position === 0 || file.listing === undefined) file.listing = listingOf(call, file.inode, folder);
    const records: Buffer[] = [];
    let room = call.int(2);
    for (const name of file.listing.slice(file.position)) {
      const size = roundUp(headerSize + Buffer.byteLength(name) + 1, 8);
      if (size > room && records.length === 0) throw new Errno('EINVAL');
      if (size > room) break;
      file.position++;
      const inode = inodeAt(call, pathIn(folder, name));
      if (inode === undefined) continue;
      if (name !== '.' && name !== '..') call.system.machine.spared.sawName(inode.content);
      const header = encodeHeader({ inode: inode.number, next: file.position, size, type: typeOf(inode) >> 12 });
      records.push(Buffer.concat([header, Buffer.from(name)], size));
      room -= size;
    }
    return call.output(1, Buffer.concat(records), call.int(2) - room);
  },
};

/** ext4 lists names in the order of their hashes. So a program may rely on no order, except that it stays the same. */
function listingOf(call: Call, folder: Inode, path: string): readonly string[] {
  const { machine, files } = call.system;
  const drawn = ['.', '..', ...machine.random.shuffle(namesIn(call, path))];
  // Processes, threads and descriptors come in the order of their numbers.
  if (isWithin(path, '/proc')) return drawn.sort((one, other) => (Number(one) + 1 || 0) - (Number(other) + 1 || 0));
  const names = new Set(drawn);
  const previous = files.listings.get(folder);
  if (previous?.length === names.size && previous.every((name) => names.has(name))) return previous;
  files.listings.set(folder, drawn);
  return drawn;
}

function pathIn(folder: string, name: string): string {
  if (name === '.') return folder;
  return name === '..' ? dirname(folder) : childOf(folder, name);
}

function enter({ process }: Call, folder: Inode): Reply {
  if (!isFolder(folder)) throw new Errno('ENOTDIR');
  process.workingFolder = folder;
  return 0;
}

function pathOfFolder({ system }: Call, folder: Inode): string {
  if (!isFolder(folder)) throw new Errno('ENOTDIR');
  const path = system.tree.pathOf(folder);
  if (path === undefined) throw new Errno('ENOENT');
  return path;
}
