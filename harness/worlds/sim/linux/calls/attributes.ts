/** Changes the permissions, owners and times of files. */
import { At, Errno, permissionBits, second, typeOf } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing } from '../files/lookup.ts';
import type { Call, Handlers, Reply } from './call.ts';
import { extendedAttributeCalls } from './extended-attributes.ts';

const unchanged = -1;
const timeNow = (1n << 30n) - 1n;
const timeOmitted = (1n << 30n) - 2n;

export const attributeCalls: Handlers = {
  chmod: (call) => setMode(call, existing(call.place(0, true)), call.int(1)),
  fchmod: (call) => setMode(call, call.inode(0), call.int(1)),
  fchmodat: (call) => setMode(call, call.inodeAt(0), call.int(2)),
  fchmodat2: (call) => setMode(call, call.inodeAt(0, call.int(3)), call.int(2)),
  chown: (call) => setOwner(call, existing(call.place(0, true)), call.int(1), call.int(2)),
  lchown: (call) => setOwner(call, existing(call.place(0, false)), call.int(1), call.int(2)),
  fchown: (call) => setOwner(call, call.inode(0), call.int(1), call.int(2)),
  fchownat: (call) => setOwner(call, call.inodeAt(0, call.int(4)), call.int(2), call.int(3)),
  utimensat: (call) => setTimes(call, call.inodeAt(0, call.long(1) === 0 ? At.emptyPath : call.int(3)), 2, 1n),
  utimes: (call) => setTimes(call, existing(call.place(0, true)), 1, 1000n),
  futimesat: (call) => setTimes(call, call.inodeAt(0, call.long(1) === 0 ? At.emptyPath : 0), 2, 1000n),
  utime(call) {
    const inode = existing(call.place(0, true));
    if (call.long(1) === 0) return setTimes(call, inode, 1, 1n);
    const times = call.bytes(1, 16);
    return change(call, inode, {
      accessed: times.readBigInt64LE(0) * second,
      modified: times.readBigInt64LE(8) * second,
    });
  },
  umask(call) {
    const previous = call.process.umask;
    call.process.umask = call.int(0) & 0o777;
    return previous;
  },
  ...extendedAttributeCalls,
};

function change({ system: { tree } }: Call, inode: Inode, attributes: Partial<Inode>): Reply {
  tree.requireWritable(inode.lastPath);
  Object.assign(inode, attributes, { changed: tree.now() });
  return 0;
}

function setMode(call: Call, inode: Inode, mode: number): Reply {
  if (inode.target !== undefined) throw new Errno('EOPNOTSUPP');
  return change(call, inode, { mode: typeOf(inode) | (mode & permissionBits) });
}

/** The set-ID bits of a file have no effect on `exec`, so they are not cleared. */
const setOwner = (call: Call, inode: Inode, uid: number, gid: number): Reply =>
  change(call, inode, {
    uid: uid === unchanged ? inode.uid : uid >>> 0,
    gid: gid === unchanged ? inode.gid : gid >>> 0,
  });

/** @param unit the nanoseconds in one unit of a time's fraction */
function setTimes(call: Call, inode: Inode, argument: number, unit: bigint): Reply {
  const now = call.system.tree.now();
  if (call.long(argument) === 0) return change(call, inode, { accessed: now, modified: now });
  const times = call.bytes(argument, 32);
  const timeAt = (offset: number, previous: bigint): bigint => {
    const fraction = times.readBigInt64LE(offset + 8) * unit;
    if (fraction === timeNow) return now;
    if (fraction === timeOmitted) return previous;
    if (fraction < 0n || fraction >= second) throw new Errno('EINVAL');
    return times.readBigInt64LE(offset) * second + fraction;
  };
  return change(call, inode, { accessed: timeAt(0, inode.accessed), modified: timeAt(16, inode.modified) });
}
