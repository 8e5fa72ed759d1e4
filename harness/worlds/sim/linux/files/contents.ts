/** Writes, resizes and syncs files, with the disk's faults and crash points. */
import { assert } from '#harness/core/util/errors';
import type { ByteRange, FileContent } from '../../disk/file-content.ts';
import { passCrashPoint } from '../../node/fs/stopped-call.ts';
import { asErrno, Errno, isFolder, roundUp } from '../abi.ts';
import type { Reply } from '../calls/call.ts';
import type { System } from '../system.ts';
import { pageSize } from '../x86-64.ts';
import type { Inode } from './inode.ts';
import { otherFilesOf } from './other-files.ts';

/** The limit of ext4. */
const maxFileSize = 2 ** 44;

/** Returns how many bytes were written, which may be fewer on a full disk. */
export function writeContent(system: System, inode: Inode, offset: number, bytes: Uint8Array): number {
  const { tree, machine } = system;
  if (offset + bytes.length > maxFileSize) throw new Errno('EFBIG');
  machine.limits.requireSpace(bytes.length, otherFilesOf(system));
  const content = contentOf(inode);
  const file = dataPathOf(system, inode);
  let written = 0;
  const put = (part: Uint8Array): void => {
    try {
      if (file === undefined) content.write(offset, part);
      else machine.disk.write(file, offset, part);
      written = part.length;
    } catch (error) {
      if (asErrno(error)?.number !== new Errno('ENOSPC').number || content.length() <= offset) throw error;
      written = content.length() - offset;
    }
    machine.spared.wrote(content, offset, written);
    inode.memory?.write(offset, part.subarray(0, written));
    inode.touch(tree.now());
  };
  if (file === undefined) {
    put(bytes);
    content.settle(content.mark());
  } else {
    // Linux looks for a fatal signal between two pages, so only there can a kill cut a write.
    const cut = Math.max(0, Math.floor((offset + bytes.length - 1) / pageSize) * pageSize - offset);
    tree.change(
      { call: 'write', operation: 'write', file },
      () => put(bytes),
      () => put(bytes.subarray(0, cut)),
    );
  }
  return written;
}

export function resizeContent(system: System, inode: Inode, size: number, call: 'truncate' | 'allocate'): void {
  const { tree, machine } = system;
  if (size > maxFileSize) throw new Errno('EFBIG');
  const file = dataPathOf(system, inode);
  const resize = (): void => {
    if (call === 'truncate' && size <= inode.size()) contentOf(inode).reserve(0);
    if (size !== inode.size()) contentOf(inode).truncate(size);
    machine.spared.wrote(inode.content, size);
    inode.memory?.resize(size);
    inode.touch(tree.now());
  };
  if (file === undefined) {
    resize();
    return;
  }
  requireRoom(system, inode, call === 'allocate' ? size : 0);
  tree.change({ call, operation: 'truncate', file }, resize);
}

/** Sets space aside up to `end`, so that writes there succeed on a full disk. The file keeps its size. */
export function reserveContent(system: System, inode: Inode, end: number): void {
  if (end > maxFileSize) throw new Errno('EFBIG');
  if (dataPathOf(system, inode) !== undefined) requireRoom(system, inode, end);
  const content = contentOf(inode);
  content.reserve(Math.max(end, content.allocated()));
}

function requireRoom({ tree, machine }: System, inode: Inode, end: number): void {
  tree.requireWritable(inode.lastPath);
  const isFull = machine.disk.faults().some(({ kind }) => kind === 'disk-full');
  if (isFull && end > contentOf(inode).allocated()) throw new Errno('ENOSPC');
}

export interface Sync {
  readonly inode: Inode;
  /** Default: the whole file. */
  readonly range?: ByteRange;
}

/** Linux writes whole pages, so the sync of a range also covers the other bytes of its first and last page. */
export const pagesOf = (offset: number, size: number): ByteRange => ({
  start: offset - (offset % pageSize),
  end: roundUp(offset + size, pageSize),
});

/** Syncs files and folders. That takes time, in which the other threads go on. The thread then gets `result` or an error. */
export function syncContents(system: System, wanted: readonly Sync[], thread: number, result = 0): Reply {
  const { machine, post } = system;
  const { disk } = machine;
  const syncs = wanted.flatMap(({ inode, range }) => {
    const path = dataPathOf(system, inode);
    if (path === undefined) return [];
    inode.memory?.collect(range?.start, range?.end);
    const file = isFolder(inode) || inode.content === undefined ? undefined : path;
    const after = (): unknown => disk.syncNow(file, range) ?? disk.settleDirectory();
    passCrashPoint(
      machine,
      { call: 'sync', operation: file === undefined ? 'sync-directory' : 'sync', file: path },
      { after },
    );
    return [{ file, range }];
  });

  let pending = syncs.length;
  let failure: Errno | undefined;
  const finish = machine.event((error: Error | undefined) => {
    // As on ext4, the sync of a file commits the journal, with all names.
    if (error === undefined) disk.settleDirectory();
    else failure = asErrno(error) ?? new Errno('EIO');
    if (--pending === 0) post('finish', [thread, failure === undefined ? result : -failure.number]);
  });
  for (const { file, range } of syncs) {
    if (file === undefined) disk.syncDirectory(finish);
    else disk.sync(file, finish, range);
  }
  return syncs.length === 0 ? result : 'wait';
}

/** The inode's name on the machine's disk, if it has one there. */
function dataPathOf({ tree }: System, inode: Inode): string | undefined {
  const path = tree.pathOf(inode);
  return path !== undefined && tree.isData(path) ? path : undefined;
}

function contentOf({ content, lastPath }: Inode): FileContent {
  assert(content !== undefined, `${lastPath} was not opened for writing`);
  return content;
}
