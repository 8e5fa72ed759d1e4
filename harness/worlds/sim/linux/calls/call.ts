/** A system call that the kernel has passed on. Its methods take the position of an argument, from 0. */
import { isUtf8 } from 'node:buffer';
import { At, Errno, type ErrorName, isPipe, longAt, Missing } from '../abi.ts';
import { type Inode, kernelInode } from '../files/inode.ts';
import { existing, lookUp } from '../files/lookup.ts';
import type { OpenFile } from '../files/open-files.ts';
import type { FollowsLast, Place } from '../files/walk.ts';
import type { Notice } from '../link/protocol.ts';
import type { Process, System } from '../system.ts';
import { Open } from '../x86-64.ts';

export interface Caller {
  readonly system: System;
  readonly process: Process;
  /** Default: its first thread. */
  readonly thread?: number;
}

/**
 * A result, perhaps with bytes for the program's memory. With `wait`, the thread waits for `finish`. With `retry`, it
 * calls again soon.
 */
export type Reply =
  number | 'wait' | 'retry' | { readonly result: number; readonly address: number; readonly bytes: Uint8Array };

/** System calls by name. A handler throws an `Errno` to fail. */
export type Handlers = Readonly<Record<string, (call: Call) => Reply>>;

const maxPathSize = 4096;
/** In the bytes of a call, after its arguments: the position of one whose bytes the kernel has included or -1, and those bytes. */
const [includedPosition, includedBytes] = [48, 56];

export class Call implements Caller {
  readonly system: System;
  readonly process: Process;
  readonly number: number;
  readonly thread: number;
  /** The program has gone on, as if it had succeeded. */
  readonly isDeferred: boolean;
  private readonly handles: readonly number[];
  private readonly args: Buffer;

  constructor(system: System, process: Process, { type, values, bytes }: Notice) {
    this.system = system;
    this.process = process;
    this.number = values[0];
    this.thread = values[2];
    this.isDeferred = type === 'called';
    this.handles = values.slice(3);
    this.args = Buffer.from(bytes);
  }

  int(index: number): number {
    return this.args.readInt32LE(8 * index);
  }

  long(index: number): number {
    return longAt(this.args, 8 * index);
  }

  bytes(index: number, size: number): Buffer {
    return this.included(index) ?? this.peek(this.long(index), size);
  }

  text(index: number): string {
    const included = this.included(index);
    if (included !== undefined && isUtf8(included)) return included.toString();
    return this.peekText(this.long(index), maxPathSize);
  }

  /** The reply that fills the buffer to which an argument points. */
  output(index: number, bytes: Uint8Array, result = 0): Reply {
    return { result, address: this.long(index), bytes };
  }

  /** Returns the open file of a descriptor. Fails with `otherwise` for a pipe, a socket or the like. */
  file(index: number, otherwise: ErrorName = 'EINVAL'): OpenFile {
    const handle = this.handle(index);
    if (handle < 0) throw new Errno(otherwise);
    const file = this.system.files.get(handle);
    if (file.flags & Open.path) throw new Errno('EBADF');
    if (isPipe(file.inode)) throw new Errno(otherwise);
    return file;
  }

  /** What a descriptor of any kind refers to. */
  inode(index: number): Inode {
    const handle = this.handle(index);
    return handle > 0 ? this.system.files.get(handle).inode : kernelInode(handle);
  }

  /** Resolves a path, relative to the working folder. */
  place(index: number, followsLast: FollowsLast): Place<Inode> {
    return lookUp(this, this.process.workingFolder, this.text(index), followsLast);
  }

  /** Resolves a descriptor of a folder and the path after it. */
  placeAt(index: number, followsLast: FollowsLast, path = this.text(index + 1)): Place<Inode> {
    if (path === '') throw new Errno('ENOENT');
    return lookUp(this, path.startsWith('/') ? this.process.workingFolder : this.folder(index), path, followsLast);
  }

  /** Like `placeAt`, for a file that must exist, with the `At` flags of the call. */
  inodeAt(index: number, flags = 0): Inode {
    if (flags & ~At.all) throw new Errno('EINVAL');
    const path = flags & At.emptyPath && this.long(index + 1) === 0 ? '' : this.text(index + 1);
    if (flags & At.emptyPath && path === '') return this.folder(index);
    return existing(this.placeAt(index, !(flags & At.noFollow), path));
  }

  peek(address: number, size: number): Buffer {
    return Buffer.from(this.system.link.perform('peek', [address, size]).bytes);
  }

  peekText(address: number, maxSize: number): string {
    const { bytes } = this.system.link.perform('peek-string', [address, maxSize]);
    if (!isUtf8(bytes)) throw new Missing('EILSEQ', 'a name that is not UTF-8');
    return bytes.toString();
  }

  poke(address: number, bytes: Uint8Array): void {
    this.system.link.perform('poke', [address], bytes);
  }

  private included(index: number): Buffer | undefined {
    return this.args.readInt32LE(includedPosition) === index ? this.args.subarray(includedBytes) : undefined;
  }

  private folder(index: number): Inode {
    return this.int(index) === At.workingFolder ? this.process.workingFolder : this.inode(index);
  }

  /**
   * Returns the handle of a descriptor argument: see `handle_of` in the kernel. For `mmap`, whose descriptor is the
   * fifth argument, the kernel sends that handle at every position.
   */
  private handle(index: number): number {
    const handle = this.handles[index] ?? this.handles[0];
    if (!handle) throw new Errno('EBADF');
    return handle;
  }
}
