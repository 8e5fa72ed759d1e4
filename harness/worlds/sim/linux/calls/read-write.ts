/** The contents of open files: reading, writing, seeking, resizing and syncing. */
import { Errno, hex, isFile, isFolder, Missing, Seek } from '../abi.ts';
import { resizeContent, syncContents, writeContent } from '../files/contents.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import { canWrite, type OpenFile } from '../files/open-files.ts';
import { otherFilesOf } from '../files/other-files.ts';
import type { Values } from '../link/protocol.ts';
import { randomBytes, type System } from '../system.ts';
import { Open } from '../x86-64.ts';
import type { Call, Handlers, Reply } from './call.ts';

const ownPosition = -1;
const Allocate = { keepSize: 1, punchHole: 2, zeroRange: 16 };
const maxRandomBytes = 2 ** 25;

export const contentCalls: Handlers = {
  lseek(call) {
    const file = call.file(0, 'ESPIPE');
    const position = positionFor(file, call.long(1), call.int(2));
    if (position < 0) throw new Errno('EINVAL');
    file.position = position;
    return position;
  },
  truncate(call) {
    const inode = existing(call.place(0, true));
    if (isFolder(inode)) throw new Errno('EISDIR');
    call.system.tree.requireWritable(inode.lastPath);
    return truncate(call, inode);
  },
  ftruncate(call) {
    if (!canWrite(call.file(0))) throw new Errno('EINVAL');
    return truncate(call, call.inode(0));
  },
  fallocate,
  fsync: syncFile,
  fdatasync: syncFile,
  sync: syncAll,
  syncfs: syncAll,
  // It does not flush the drive's cache, so it makes nothing durable.
  sync_file_range: hint,
  fadvise64: hint,
  readahead: hint,
  getrandom(call) {
    const bytes = randomBytes(call.system.machine.random, Math.min(call.long(1), maxRandomBytes));
    return call.output(0, bytes, bytes.length);
  },
};

export function read({ files, machine }: System, [handle, offset, size, keepsPosition]: Values): Reply {
  const file = files.get(handle);
  const { inode } = file;
  const { device } = inode.original;
  if (isFolder(inode)) throw new Errno('EISDIR');
  let bytes: Uint8Array;
  const start = offset === ownPosition ? file.position : offset;
  machine.spared.read(inode.content, start, size);
  if (device === undefined) bytes = inode.read(start, size);
  else if (device === 'random') bytes = randomBytes(machine.random, size);
  else bytes = new Uint8Array(device === 'null' ? 0 : size);
  if (offset === ownPosition && !keepsPosition) file.position += bytes.length;
  return { result: bytes.length, address: 0, bytes };
}

export function write(system: System, [handle, offset, flags, thread]: Values, bytes: Uint8Array): Reply {
  const file = system.files.get(handle);
  const { inode } = file;
  if (inode.original.device === 'full') throw new Errno('ENOSPC');
  if (inode.original.device !== undefined) return bytes.length;
  const wanted = offset === ownPosition ? file.position : offset;
  const start = flags & Open.append ? inode.size() : wanted;
  const written = writeContent(system, inode, start, bytes);
  if (offset === ownPosition) file.position = start + written;
  return flags & Open.dataSync ? syncContents(system, [inode], thread, written) : written;
}

export function positionFor({ inode, position }: OpenFile, offset: number, whence: number): number {
  if (whence === Seek.start) return offset;
  if (whence === Seek.current) return position + offset;
  if (whence === Seek.end) return inode.size() + offset;
  if (whence !== Seek.data && whence !== Seek.hole) throw new Errno('EINVAL');
  // A file system need not report its holes.
  if (offset < 0 || offset >= inode.size()) throw new Errno('ENXIO');
  return whence === Seek.data ? offset : inode.size();
}

function truncate(call: Call, inode: Inode): Reply {
  if (call.long(1) < 0 || !isFile(inode)) throw new Errno('EINVAL');
  call.system.tree.store(inode);
  resizeContent(call.system, inode, call.long(1), 'truncate');
  return 0;
}

function fallocate(call: Call): Reply {
  const file = call.file(0, 'ESPIPE');
  const { inode } = file;
  const [mode, offset, size] = [call.int(1), call.long(2), call.long(3)];
  if (offset < 0 || size <= 0) throw new Errno('EINVAL');
  if (mode & ~(Allocate.keepSize | Allocate.punchHole | Allocate.zeroRange))
    throw new Missing('EOPNOTSUPP', `mode ${hex(mode)}`);
  if (!canWrite(file)) throw new Errno('EBADF');
  if (!isFile(inode)) throw new Errno('ENODEV');
  const zeros = mode & (Allocate.punchHole | Allocate.zeroRange) ? Math.min(size, inode.size() - offset) : 0;
  if (zeros > 0) {
    call.system.machine.limits.requireSpace(zeros, otherFilesOf(call.system));
    writeContent(call.system, inode, offset, new Uint8Array(zeros));
  }
  if (!(mode & Allocate.keepSize)) resizeContent(call.system, inode, Math.max(inode.size(), offset + size), 'allocate');
  return 0;
}

function syncFile(call: Call): Reply {
  const { inode } = call.file(0);
  if (inode.original.device !== undefined) throw new Errno('EINVAL');
  inode.memory?.collect();
  return syncContents(call.system, [inode], call.thread);
}

function syncAll({ system, thread }: Call): Reply {
  const inodes = system.machine.disk.list().flatMap((path) => system.tree.find(path) ?? []);
  for (const { memory } of inodes) memory?.collect();
  system.machine.disk.settleDirectory();
  return syncContents(system, inodes, thread);
}

function hint(call: Call): Reply {
  call.file(0, 'ESPIPE');
  return 0;
}
