/** File locks, and the other requests of `fcntl` and `ioctl` that the kernel passes on. */
import { Errno, FileType, hex, ints, isFile, isFolder, isPipe, longAt, Missing, Seek, struct, typeOf } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import type { Lock } from '../files/locks.ts';
import { canRead, canWrite, type OpenFile } from '../files/open-files.ts';
import { describeInterface } from '../network/interfaces.ts';
import type { Call, Handlers, Reply } from './call.ts';
import { positionFor } from './read-write.ts';

interface LockCommand {
  readonly action: 'test' | 'try' | 'wait';
  readonly owner: 'process' | 'file';
}

const lockCommands: Readonly<Record<number, LockCommand>> = {
  5: { action: 'test', owner: 'process' },
  6: { action: 'try', owner: 'process' },
  7: { action: 'wait', owner: 'process' },
  36: { action: 'test', owner: 'file' },
  37: { action: 'try', owner: 'file' },
  38: { action: 'wait', owner: 'file' },
};
/** It tells the drive how long data will live, which only affects speed. */
const setWriteHint = 1036;

const Flock = { shared: 1, exclusive: 2, nonBlocking: 4, unlock: 8 };
const RecordLock = { read: 0, write: 1, unlock: 2 };
const encodeLock = struct(32, { type: [0, 2], start: [8, 8], length: [16, 8], process: [24, 4] });

const Request = {
  unread: 0x541b,
  unsent: 0x5411,
  getFlags: 0x8008_6601,
  generation: 0x8008_7601,
  clone: 0x4004_9409,
  cloneRange: 0x4020_940d,
  entropy: 0x8004_5200,
};
/** The second byte of the requests for block devices, and of those for btrfs. */
const RequestType = { blockDevice: 0x12, btrfs: 0x94 };
const hasExtents = 0x8_0000;
const entropyBits = 256;

export const controlCalls: Handlers = {
  flock(call) {
    const { locks } = call.system;
    const file = lockedFile(call);
    const operation = call.int(1) & ~Flock.nonBlocking;
    if (![Flock.shared, Flock.exclusive, Flock.unlock].includes(operation)) throw new Errno('EINVAL');
    const lock: Lock = { kind: 'flock', owner: file, isExclusive: operation === Flock.exclusive, start: 0, end: 1 };
    // As in Linux, a conversion gives up the old lock first.
    locks.release(file.inode, lock);
    if (operation === Flock.unlock || locks.acquire(file.inode, lock)) return 0;
    if (call.int(1) & Flock.nonBlocking) throw new Errno('EAGAIN');
    return 'retry';
  },
  fcntl(call) {
    const command = lockCommands[call.int(1)];
    if (command !== undefined) return lockRecord(call, command);
    if (call.int(1) === setWriteHint) return 0;
    throw new Missing('EINVAL', `command ${call.int(1)}`);
  },
  ioctl(call) {
    const request = call.int(1) >>> 0;
    const inode = call.inode(0);
    if (typeOf(inode) === FileType.socket) return describeInterface(call, request);
    return controlFile(call, inode, request);
  },
};

/** Answers as ext4 does, except that files have no generation numbers, as on overlayfs. */
function controlFile(call: Call, inode: Inode, request: number): Reply {
  if (request === Request.unread && isFile(inode)) return call.output(2, ints(inode.size() - call.file(0).position));
  if (request === Request.getFlags && (isFile(inode) || isFolder(inode))) return call.output(2, ints(hasExtents));
  if (request === Request.entropy && inode.original.device === 'random') return call.output(2, ints(entropyBits));
  if (request === Request.clone || request === Request.cloneRange) throw new Errno('EOPNOTSUPP');
  const isForOthers =
    Object.values(Request).includes(request) || Object.values(RequestType).includes((request >> 8) & 0xff);
  throw isForOthers ? new Errno('ENOTTY') : new Missing('ENOTTY', `request ${hex(request)}`);
}

const canBeLocked = (inode: Inode): boolean => inode.lastPath !== '' && !isPipe(inode);

function lockedFile(call: Call): OpenFile {
  if (!canBeLocked(call.inode(0))) throw new Missing('EINVAL', 'a lock on a pipe or a socket');
  return call.file(0);
}

/** Linux does not promise to detect a deadlock, and here the processes in one wait for ever. */
function lockRecord(call: Call, { action, owner }: LockCommand): Reply {
  const { locks, permits } = call.system;
  const request = call.bytes(2, 32);
  const [type, length] = [request.readUInt16LE(0), longAt(request, 16)];
  // Programs try these on their standard input, to learn whether the kernel has the command. No exclusive lock can be in their way.
  if (action === 'test' && !canBeLocked(call.inode(0))) return call.output(2, describeConflict(undefined));
  if ((type === RecordLock.read || type === RecordLock.unlock) && !canBeLocked(call.inode(0))) return 0;
  const file = lockedFile(call);
  const origin = positionFor(file, longAt(request, 8), request.readUInt16LE(2));
  const lock: Lock = {
    kind: 'record',
    owner: owner === 'file' ? file : call.process.id,
    isExclusive: type === RecordLock.write,
    start: origin + Math.min(length, 0),
    end: length === 0 ? Number.POSITIVE_INFINITY : origin + Math.max(length, 0),
  };
  if (type > RecordLock.unlock || lock.start < 0 || request.readUInt16LE(2) > Seek.end) throw new Errno('EINVAL');
  if (owner === 'file' && request.readInt32LE(24) !== 0) throw new Errno('EINVAL');
  if (action === 'test') return call.output(2, describeConflict(locks.findConflict(file.inode, lock)));
  if (type === RecordLock.unlock) {
    locks.release(file.inode, lock);
    return 0;
  }
  if (!(lock.isExclusive ? canWrite(file) : canRead(file))) throw new Errno('EBADF');
  if (locks.acquire(file.inode, lock)) {
    if (!call.isDeferred) permits.locked(file.inode, lock.owner);
    return 0;
  }
  if (action === 'try') throw new Errno('EAGAIN');
  return 'retry';
}

function describeConflict(conflict: Lock | undefined): Uint8Array {
  // Without a conflict, only the type changes.
  if (conflict === undefined) return Uint8Array.of(RecordLock.unlock, 0);
  const { isExclusive, start, end, owner } = conflict;
  return encodeLock({
    type: isExclusive ? RecordLock.write : RecordLock.read,
    start,
    length: Number.isSafeInteger(end) ? end - start : 0,
    process: typeof owner === 'number' ? owner : -1,
  });
}
