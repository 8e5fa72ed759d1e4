/**
 * A file, folder, link or device, whatever its names are. Changes to its mode, owner and times are durable at once. A
 * read leaves the access time as it is, as with the mount option `noatime`.
 */
import { epochMs } from '../../clock.ts';
import type { FileContent } from '../../disk/file-content.ts';
import { isFolder, second } from '../abi.ts';
import { type Entry, readEntry } from '../image/layer.ts';
import { pageSize } from '../x86-64.ts';
import type { FileMemory } from './file-memory.ts';

const dayBeforeStart = epochMs / 1000 - 86_400;

export class Inode {
  readonly number: number;
  readonly original: Entry;
  readonly target: string | undefined;
  mode: number;
  uid: number;
  gid: number;
  /** In nanoseconds since 1970. */
  accessed: bigint;
  modified: bigint;
  changed: bigint;
  /** The name by which it was last found. `Tree.pathOf` checks it. */
  lastPath: string;
  /** Takes the place of the original's data once the program has made or changed it. */
  content: FileContent | undefined;
  /** Exists from its first mapping until it is no longer open. */
  memory: FileMemory | undefined;
  opens = 0;
  /** Whether the program has made it, written to it or given it a name. */
  isChanged = false;
  /** Whether it was last opened for writing with `O_APPEND`, as a log is. */
  isAppendedTo = false;
  /** Extended attributes. The map is replaced at each change. */
  attributes: ReadonlyMap<string, Buffer> | undefined;
  /** For a link in `/proc/PID/fd` to a file without a name: that file. */
  referent: Inode | undefined;
  /** Whether it was made by `O_TMPFILE`, and may still get its first name. */
  isLinkable = false;
  onLastClose: (() => void) | undefined;
  private generated: Buffer | undefined;

  constructor(number: number, path: string, original: Entry) {
    this.number = number;
    this.lastPath = path;
    this.original = original;
    this.target = original.target;
    this.mode = original.mode;
    this.uid = original.uid ?? 0;
    this.gid = original.gid ?? 0;
    this.modified = BigInt(original.modified ?? dayBeforeStart) * second;
    this.accessed = this.modified;
    this.changed = this.modified;
  }

  /** With its number and attributes, but without its content. */
  copy(original = this.original): Inode {
    const { mode, uid, gid, accessed, modified, changed, isChanged, isAppendedTo, attributes } = this;
    const fields = { mode, uid, gid, accessed, modified, changed, isChanged, isAppendedTo, attributes };
    return Object.assign(new Inode(this.number, this.lastPath, original), fields);
  }

  size(): number {
    if (isFolder(this)) return pageSize;
    if (this.target !== undefined) return Buffer.byteLength(this.target);
    return this.content?.length() ?? this.original.data?.length ?? 0;
  }

  /** The result is valid until the file changes. */
  read(offset: number, size: number): Uint8Array {
    const { generate } = this.original;
    if (generate !== undefined) {
      if (offset === 0 || this.generated === undefined) this.generated = Buffer.from(generate());
      return this.generated.subarray(offset, offset + size);
    }
    this.memory?.collect(offset, offset + size);
    return this.content?.view(offset, offset + size) ?? readEntry(this.original, offset, size);
  }

  touch(now: bigint): void {
    this.isChanged = true;
    this.modified = now;
    this.changed = now;
  }
}

/** Describes a pipe, a socket or the like, which has a negative handle: see `describe_file` in the kernel. */
export const kernelInode = (handle: number, descriptor?: Entry['descriptor']): Inode =>
  new Inode(Math.floor(-handle / 2 ** 16), '', { mode: -handle % 2 ** 16, ...(descriptor && { descriptor }) });
