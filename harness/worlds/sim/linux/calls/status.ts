/** Reads the attributes of files and file systems. */
import { Errno, isFile, isFolder, roundUp, struct } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { existing, noteFound } from '../files/lookup.ts';
import { encodeStat, pageSize } from '../x86-64.ts';
import type { Call, Handlers, Reply } from './call.ts';

const encodeStatx = struct(256, {
  mask: [0, 4],
  blockSize: [4, 4],
  links: [16, 4],
  uid: [20, 4],
  gid: [24, 4],
  mode: [28, 2],
  inode: [32, 8],
  size: [40, 8],
  blocks: [48, 8],
  accessed: [64, 'time'],
  changed: [96, 'time'],
  modified: [112, 'time'],
  deviceMajor: [128, 4],
  deviceMinor: [132, 4],
  device: [140, 4],
});
const encodeStatfs = struct(120, {
  type: [0, 8],
  blockSize: [8, 8],
  blocks: [16, 8],
  free: [24, 8],
  available: [32, 8],
  inodes: [40, 8],
  freeInodes: [48, 8],
  nameLength: [64, 8],
  fragmentSize: [72, 8],
});

const basicFields = 0x7ff;
const diskBlocks = (64 * 2 ** 30) / pageSize;
/** It does not depend on the files, which are far smaller than the disk. */
const usedBlocks = 2 ** 30 / pageSize;
const deviceNumbers = { null: 0x103, zero: 0x105, full: 0x107, random: 0x109, terminal: 0x500 };
const Access = { execute: 1, write: 2, all: 7 };

export const statusCalls: Handlers = {
  stat: (call) => call.output(1, encodeStat(statusOf(call, existing(call.place(0, true))))),
  lstat: (call) => call.output(1, encodeStat(statusOf(call, existing(call.place(0, false))))),
  fstat: (call) => call.output(1, encodeStat(statusOf(call, call.inode(0)))),
  newfstatat: (call) => call.output(2, encodeStat(statusOf(call, call.inodeAt(0, call.int(3))))),
  statx(call) {
    const status = statusOf(call, call.inodeAt(0, call.int(2)));
    const [deviceMajor, deviceMinor] = [Number(status.deviceNumber) >> 8, Number(status.deviceNumber) & 0xff];
    return call.output(4, encodeStatx({ ...status, deviceMajor, deviceMinor, mask: basicFields }));
  },
  statfs: (call) => describeDisk(call, existing(call.place(0, true))),
  fstatfs: (call) => describeDisk(call, call.inode(0)),
  access: (call) => checkAccess(call, existing(call.place(0, true)), call.int(1)),
  faccessat: (call) => checkAccess(call, call.inodeAt(0), call.int(2)),
  faccessat2: (call) => checkAccess(call, call.inodeAt(0, call.int(3)), call.int(2)),
};

export const isExecutable = (entry: { readonly mode: number }): boolean => isFile(entry) && (entry.mode & 0o111) !== 0;

function statusOf(call: Call, inode: Inode): Parameters<typeof encodeStat>[0] {
  noteFound(call, inode);
  const { tree } = call.system;
  const { mode, uid, gid, accessed, modified, changed, original } = inode;
  return {
    device: tree.fileSystemOf(inode.lastPath).device,
    inode: inode.number,
    links: tree.linkCount(inode),
    deviceNumber: original.device === undefined ? 0 : deviceNumbers[original.device],
    size: inode.size(),
    blockSize: pageSize,
    // Holes count as allocated, which a file system is free to do.
    blocks: roundUp(Math.max(inode.size(), inode.content?.allocated() ?? 0), pageSize) / 512,
    mode,
    uid,
    gid,
    accessed,
    modified,
    changed,
  };
}

function describeDisk(call: Call, { lastPath }: Inode): Reply {
  const faults = call.system.tree.diskOf(lastPath).faults();
  const free = faults.some(({ kind }) => kind === 'disk-full') ? 0 : diskBlocks - usedBlocks;
  const sizes = {
    blockSize: pageSize,
    fragmentSize: pageSize,
    blocks: diskBlocks,
    inodes: diskBlocks,
    nameLength: 255,
  };
  const type = call.system.tree.fileSystemOf(lastPath).magic;
  return call.output(1, encodeStatfs({ ...sizes, type, free, available: free, freeInodes: diskBlocks }));
}

/** Answers as for root, since permissions are not enforced. */
function checkAccess(call: Call, inode: Inode, wanted: number): Reply {
  const { system } = call;
  noteFound(call, inode);
  if (wanted & ~Access.all) throw new Errno('EINVAL');
  const needsWritableMount = (isFile(inode) || isFolder(inode)) && !inode.original.ignoresWrites;
  if (wanted & Access.write && needsWritableMount) system.tree.requireWritable(inode.lastPath);
  if (wanted & Access.execute && !isFolder(inode) && !isExecutable(inode)) throw new Errno('EACCES');
  return 0;
}
