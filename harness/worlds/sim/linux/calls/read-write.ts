/** The contents of open files: reading, writing, seeking, resizing and syncing. */
import { sectorSize } from '#harness/core/faults/tear';
import { assertionFile } from '#harness/core/self-checks/assertions';
import { Errno, hex, isFile, isFolder, Missing, Seek } from '../abi.ts';
import { pagesOf, reserveContent, resizeContent, syncContents, writeContent } from '../files/contents.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import { canWrite, type OpenFile } from '../files/open-files.ts';
import { otherFilesOf } from '../files/other-files.ts';
import type { Notice, Values } from '../link/protocol.ts';
import { randomBytes, type System } from '../system.ts';
import { Open } from '../x86-64.ts';
import type { Call, Handlers, Reply } from './call.ts';
import { prepareChange } from './open.ts';

const ownPosition = -1;
const Allocate = { keepSize: 1, punchHole: 2, zeroRange: 16 };
const maxRandomBytes = 2 ** 25;
/** The generator is always ready, so none of them has an effect. */
const randomFlags = 7;

export const contentCalls: Handlers = {
  lseek(call) {
    const file = call.file(0, 'ESPIPE');
    if (file.inode.original.device !== undefined) return 0;
    const position = positionFor(file, call.long(1), call.int(2));
    if (position < 0) throw new Errno('EINVAL');
    file.position = position;
    if (!call.isDeferred) call.system.permits.sought();
    return position;
  },
  truncate(call) {
    const inode = existing(call.place(0, true));
    if (isFolder(inode)) throw new Errno('EISDIR');
    if (isFile(inode)) prepareChange(call, inode, 'truncate');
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
  syncfs: (call) => (call.system.tree.isData(call.inode(0).lastPath) ? syncAll(call) : 0),
  // It only affects speed.
  readahead(call) {
    if (!isFile(call.file(0).inode)) throw new Errno('EINVAL');
    return 0;
  },
  getrandom(call) {
    if (call.int(2) & ~randomFlags) throw new Errno('EINVAL');
    const bytes = randomBytes(call.system.machine.random, Math.min(call.long(1), maxRandomBytes));
    return call.output(0, bytes, bytes.length);
  },
};

export function read({ files, machine }: System, [handle, offset, size, keepsPosition, flags]: Values): Reply {
  const file = files.get(handle);
  const { inode } = file;
  const { device } = inode.original;
  if (isFolder(inode)) throw new Errno('EISDIR');
  let bytes: Uint8Array;
  const start = offset === ownPosition ? file.position : offset;
  if (start < inode.size()) requireAlignment(flags, start, size);
  machine.spared.read(inode.content, start, size);
  if (device === undefined) bytes = inode.read(start, size);
  else if (device === 'random') bytes = randomBytes(machine.random, size);
  else bytes = new Uint8Array(device === 'null' ? 0 : size);
  if (offset === ownPosition && !keepsPosition) file.position += bytes.length;
  return { result: bytes.length, address: 0, bytes };
}

export function write(system: System, { type, values, bytes }: Notice): Reply {
  const [handle, offset, flags, thread] = values;
  const file = system.files.get(handle);
  const { inode } = file;
  if (inode.original.device === 'full') throw new Errno('ENOSPC');
  if (inode.original.device !== undefined || inode.original.ignoresWrites) return bytes.length;
  if (inode.lastPath === assertionFile) {
    system.machine.writeAssertions(bytes);
    return bytes.length;
  }
  const wanted = offset === ownPosition ? file.position : offset;
  const start = flags & Open.append ? inode.size() : wanted;
  requireAlignment(flags, start, bytes.length);
  const written = writeContent(system, inode, start, bytes);
  if (offset === ownPosition) file.position = start + written;
  if (flags & Open.dataSync) return syncContents(system, [{ inode, range: pagesOf(start, written) }], thread, written);
  if (type === 'write') system.permits.wrote(inode);
  return written;
}

/** The alignment that the program's buffer needs depends on the drive, so that is not checked. */
function requireAlignment(flags: number, offset: number, size: number): void {
  if (flags & Open.direct && (offset % sectorSize !== 0 || size % sectorSize !== 0)) throw new Errno('EINVAL');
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
  if (inode.original.ignoresWrites) return 0;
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
  if (mode & Allocate.punchHole && mode !== (Allocate.punchHole | Allocate.keepSize)) throw new Errno('EOPNOTSUPP');
  if (!canWrite(file)) throw new Errno('EBADF');
  if (inode.content === undefined) throw new Errno('ENODEV');
  const zeros = mode & (Allocate.punchHole | Allocate.zeroRange) ? Math.min(size, inode.size() - offset) : 0;
  if (zeros > 0) {
    call.system.machine.limits.requireSpace(zeros, otherFilesOf(call.system));
    writeContent(call.system, inode, offset, new Uint8Array(zeros));
  }
  if (!(mode & Allocate.keepSize)) resizeContent(call.system, inode, Math.max(inode.size(), offset + size), 'allocate');
  else if (!(mode & Allocate.punchHole)) reserveContent(call.system, inode, offset + size);
  return 0;
}

function syncFile(call: Call): Reply {
  const { inode } = call.file(0);
  if (inode.original.device !== undefined) throw new Errno('EINVAL');
  return syncContents(call.system, [{ inode }], call.thread);
}

function syncAll({ system, thread }: Call): Reply {
  const inodes = system.machine.disk.list().flatMap((path) => system.tree.find(path) ?? []);
  system.machine.disk.settleDirectory();
  return syncContents(
    system,
    inodes.map((inode) => ({ inode })),
    thread,
  );
}
