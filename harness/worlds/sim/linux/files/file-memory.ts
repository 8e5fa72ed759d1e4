/**
 * A real copy of a simulated file, for the program to map. It is in memory and has no name, so nothing is left behind.
 * Writes through a mapping make no system call, so they are found by comparison whenever they matter.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { Seek } from '../abi.ts';
import type { Link } from '../link/link.ts';
import { pageSize } from '../x86-64.ts';
import type { Inode } from './inode.ts';

const pieceSize = 64 * pageSize;
const piece = Buffer.alloc(pieceSize);

export class FileMemory {
  /** In the kernel's real process. */
  readonly kernelDescriptor: number;
  private readonly descriptor: number;
  private readonly link: Link;
  private readonly inode: Inode;
  private readonly hasSpace: (bytes: number) => boolean;
  private mayBeWritten = false;

  constructor(link: Link, inode: Inode, hasSpace: (bytes: number) => boolean) {
    this.hasSpace = hasSpace;
    this.link = link;
    this.inode = inode;
    this.kernelDescriptor = link.perform('create-memory').values[0];
    this.descriptor = openSync(link.pathOf(this.kernelDescriptor), 'r+');
    for (const [offset, bytes] of inode.content?.extents() ?? [[0, inode.read(0, inode.size())] as const])
      this.write(offset, bytes);
    this.resize(inode.size());
  }

  /** The real memory that it takes. */
  footprint(): number {
    return 512 * fstatSync(this.descriptor).blocks;
  }

  allowWrites(): void {
    this.mayBeWritten = true;
  }

  write(offset: number, bytes: Uint8Array): void {
    writeSync(this.descriptor, bytes, 0, bytes.length, offset);
  }

  resize(size: number): void {
    ftruncateSync(this.descriptor, size);
  }

  /** Copies the changed pages of a range to the simulated file. It skips holes, since a mapped file is often huge and mostly empty. */
  collect(from = 0, to = Number.POSITIVE_INFINITY): void {
    const { content } = this.inode;
    if (!this.mayBeWritten || content === undefined) return;
    const end = Math.min(to, content.length());
    const nextData = (offset: number): number => this.link.addon.seek(this.descriptor, offset, Seek.data);
    for (
      let start = nextData(from - (from % pageSize));
      start >= 0 && start < end;
      start = nextData(start + pieceSize)
    ) {
      const size = readSync(this.descriptor, piece, 0, Math.min(pieceSize, end - start), start);
      const known = content.view(start, start + size);
      if (piece.compare(known, 0, size, 0, size) === 0) continue;
      if (!this.hasSpace(size)) return;
      this.inode.isChanged = true;
      for (let offset = 0; offset < size; offset += pageSize) {
        const page = piece.subarray(offset, Math.min(size, offset + pageSize));
        if (!page.equals(known.subarray(offset, offset + pageSize))) content.write(start + offset, page);
      }
    }
  }

  close(): void {
    this.collect();
    closeSync(this.descriptor);
    this.link.add('close-memory', [this.kernelDescriptor]);
  }
}
