/** Maps files into a process's memory. */
import { Errno, isFile, Mapping, Protection, roundUp } from '../abi.ts';
import { offsetOfRandomDevice } from '../elf/random-device.ts';
import { pagesOf, syncContents } from '../files/contents.ts';
import { FileMemory } from '../files/file-memory.ts';
import type { Inode } from '../files/inode.ts';
import { canRead, canWrite } from '../files/open-files.ts';
import { otherFilesOf } from '../files/other-files.ts';
import type { Process, System } from '../system.ts';
import { drawFromKernel, pageSize } from '../x86-64.ts';
import type { Handlers } from './call.ts';

interface Range {
  readonly address: number;
  readonly size: number;
  readonly protection: number;
  readonly flags: number;
}

/** All mappings of a file show the same pages, so there is nothing to invalidate. */
const SyncFlag = { later: 1, invalidate: 2, now: 4 };

export const mappingCalls: Handlers = {
  mmap(call) {
    const { system } = call;
    const range = { address: call.long(0), size: call.long(1), protection: call.int(2), flags: call.int(3) };
    const [file, offset] = [call.file(4, 'ENODEV'), call.long(5)];
    const { inode } = file;
    const isShared = (range.flags & Mapping.shared) !== 0;
    const changesFile = isShared && (range.protection & Protection.write) !== 0;
    if (offset < 0 || offset % pageSize !== 0) throw new Errno('EINVAL');
    if (!canRead(file) || (changesFile && !canWrite(file))) throw new Errno('EACCES');
    if (inode.original.device === 'zero') return mapZeros(system, range);
    if (!isFile(inode) || inode.original.generate !== undefined) throw new Errno('ENODEV');

    const address = mapFile(system, inode, offset, range);
    noteCode(call.process, inode, offset, { ...range, address });
    if (!isShared) seedRandomDevice(system, inode, offset, { ...range, address });
    if (changesFile) inode.memory?.allowWrites();
    if (isShared)
      system.mappings.add({ process: call.process.id, address, size: roundUp(range.size, pageSize), file, offset });
    return address;
  },
  msync(call) {
    const mode = call.int(2) & ~SyncFlag.invalidate;
    if (call.long(0) % pageSize !== 0 || ![0, SyncFlag.later, SyncFlag.now].includes(mode)) throw new Errno('EINVAL');
    if (mode !== SyncFlag.now) return 0;
    const syncs = call.system.mappings
      .within(call.process.id, call.long(0), roundUp(call.long(1), pageSize))
      // Linux treats the mapping of a read-only descriptor as private.
      .filter(({ file }) => canWrite(file))
      .map(({ file, offset, size }) => ({ inode: file.inode, range: pagesOf(offset, size) }));
    return syncContents(call.system, syncs, call.thread);
  },
};

/**
 * Maps an open file, and returns the address. A file of the host is mapped from a read-only descriptor. Beyond the end
 * of a file of the image, a program finds other bytes of the image where Linux would send SIGBUS.
 */
export function mapFile(
  system: System,
  inode: Inode,
  offset: number,
  { address, size, protection, flags }: Range,
): number {
  const { link, machine } = system;
  const { data } = inode.original;
  if (inode.content === undefined && data !== undefined && 'file' in data) {
    return link.perform(
      'map',
      [address, size, protection, flags, -1, data.offset + offset],
      Buffer.from(`${data.file}\0`),
    ).values[0];
  }
  // Reading from a mapping needs no system call.
  machine.spared.read(inode.content, offset, size);
  system.permits.mapped(inode);
  inode.memory ??= new FileMemory(link, inode, (bytes) => machine.limits.hasSpace(bytes, otherFilesOf(system)));
  return link.perform('map', [address, size, protection, flags, inode.memory.kernelDescriptor, offset]).values[0];
}

/** Remembers where a file's code is, for a debugger. The real process only knows that it has mapped some part of an image. */
export function noteCode(process: Process, inode: Inode, offset: number, { address, size, protection }: Range): void {
  if ((protection & Protection.execute) === 0) return;
  const others = process.code.filter((one) => one.address + one.size <= address || one.address >= address + size);
  process.code = [...others, { path: inode.lastPath, address, size, offset, bytes: () => inode.read(0, inode.size()) }];
}

/** Makes `std::random_device` follow the seed, if its code is in this private mapping. The changed pages stay writable. */
export function seedRandomDevice(system: System, inode: Inode, offset: number, range: Range): void {
  const { address, size, protection } = range;
  if (system.masksCpu || (protection & Protection.execute) === 0) return;
  const distance = (offsetOfRandomDevice(inode) ?? -1) - offset;
  if (distance < 0 || distance + drawFromKernel.length > size) return;
  const page = distance - (distance % pageSize);
  mapFile(system, inode, offset + page, {
    address: address + page,
    size: distance - page + drawFromKernel.length,
    protection: protection | Protection.write,
    flags: Mapping.private | Mapping.fixed,
  });
  system.link.perform('poke', [address + distance], drawFromKernel);
}

export const mapZeros = ({ link }: System, { address, size, protection, flags }: Range): number =>
  link.perform('map', [address, size, protection, flags | Mapping.anonymous, -1]).values[0];
