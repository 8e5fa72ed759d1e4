/** The open file descriptions of a container. The kernel's descriptors refer to them by handle. */
import { assert } from '#harness/core/util/errors';
import { Open } from '../x86-64.ts';
import type { Inode } from './inode.ts';
import type { Locks } from './locks.ts';

export interface OpenFile {
  readonly handle: number;
  readonly inode: Inode;
  /** The flags that were passed to `open`. */
  readonly flags: number;
  position: number;
  /** One for all its descriptors, and one for each shared mapping. */
  references: number;
  /** The names in a folder when the program began to read it. */
  listing?: readonly string[];
}

export const canRead = ({ flags }: Pick<OpenFile, 'flags'>): boolean => (flags & Open.accessMode) !== Open.writeOnly;
export const canWrite = ({ flags }: Pick<OpenFile, 'flags'>): boolean => (flags & Open.accessMode) !== Open.readOnly;

export class OpenFiles {
  /** The last listing of each folder. */
  readonly listings = new WeakMap<Inode, readonly string[]>();
  private readonly locks: Locks;
  private readonly byHandle = new Map<number, OpenFile>();
  private lastHandle = 0;

  constructor(locks: Locks) {
    this.locks = locks;
  }

  open(inode: Inode, flags: number): OpenFile {
    const file = { handle: ++this.lastHandle, inode, flags, position: 0, references: 1 };
    inode.opens++;
    this.byHandle.set(file.handle, file);
    return file;
  }

  get(handle: number): OpenFile {
    const file = this.byHandle.get(handle);
    assert(file !== undefined, `no file has the handle ${handle}`);
    return file;
  }

  inodes(): Inode[] {
    return [...new Set([...this.byHandle.values()].map(({ inode }) => inode))];
  }

  release(file: OpenFile): void {
    if (--file.references === 0) this.close(file);
  }

  releaseAll(): void {
    for (const file of this.byHandle.values()) this.close(file);
  }

  private close(file: OpenFile): void {
    const { inode } = file;
    this.byHandle.delete(file.handle);
    this.locks.releaseAll(inode, file);
    if (--inode.opens > 0) return;
    inode.memory?.close();
    inode.memory = undefined;
    inode.onLastClose?.();
  }
}
