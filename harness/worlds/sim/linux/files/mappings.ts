/** Which addresses of which process show a file. A shared mapping keeps its file open. */
import type { Values } from '../link/protocol.ts';
import type { Inode } from './inode.ts';
import type { OpenFile, OpenFiles } from './open-files.ts';

export interface SharedMapping {
  readonly process: number;
  readonly address: number;
  readonly size: number;
  readonly file: OpenFile;
  readonly offset: number;
}

export class Mappings {
  private readonly files: OpenFiles;
  private readonly all = new Set<SharedMapping>();

  constructor(files: OpenFiles) {
    this.files = files;
  }

  add(mapping: SharedMapping): void {
    mapping.file.references++;
    this.all.add(mapping);
  }

  /** The parts of the process's mappings that lie in a range. */
  within(process: number, address: number, size: number): SharedMapping[] {
    return this.of(process).flatMap((mapping) => clip(mapping, address, address + size));
  }

  shows(inode: Inode): boolean {
    return [...this.all].some(({ file }) => file.inode === inode);
  }

  /** Moves or resizes a range. A new size of 0 removes it. */
  remap([process, address, size, newAddress, newSize]: Values): void {
    for (const mapping of this.of(process)) {
      const [moved] = clip(mapping, address, address + size);
      if (moved === undefined) continue;
      for (const rest of [...clip(mapping, 0, address), ...clip(mapping, address + size, Number.POSITIVE_INFINITY)])
        this.add(rest);
      if (newSize > 0) this.add({ ...moved, address: newAddress, size: newSize });
      this.remove(mapping);
    }
  }

  inherit(parent: number, child: number): void {
    for (const mapping of this.of(parent)) this.add({ ...mapping, process: child });
  }

  removeAll(process: number): void {
    for (const mapping of this.of(process)) this.remove(mapping);
  }

  of(process: number): SharedMapping[] {
    return [...this.all].filter((mapping) => mapping.process === process);
  }

  private remove(mapping: SharedMapping): void {
    this.all.delete(mapping);
    this.files.release(mapping.file);
  }
}

function clip(mapping: SharedMapping, from: number, to: number): SharedMapping[] {
  const address = Math.max(from, mapping.address);
  const size = Math.min(to, mapping.address + mapping.size) - address;
  return size > 0 ? [{ ...mapping, address, size, offset: mapping.offset + address - mapping.address }] : [];
}
