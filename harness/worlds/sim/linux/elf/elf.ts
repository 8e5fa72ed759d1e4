/** Reads the headers of a program, as elf(5) describes them. */
import { longAt, Protection } from '../abi.ts';
import { elfMachine, pageSize } from '../x86-64.ts';

export interface Elf {
  /** If so, all addresses are relative to where it is loaded. */
  readonly isRelocatable: boolean;
  readonly entry: number;
  readonly segments: readonly Segment[];
  /** The address and the number of the program headers. */
  readonly headers: number;
  readonly headerCount: number;
  /** The path of the dynamic linker. A static program has none. */
  readonly linker: string | undefined;
}

export interface Segment {
  readonly type: number;
  readonly protection: number;
  readonly offset: number;
  readonly address: number;
  readonly fileSize: number;
  readonly memorySize: number;
}

export const programHeaderSize = 56;
const fileHeaderSize = 64;
/** With 64 bits, little-endian. */
const magic = '\x7fELF\x02\x01';
const Type = { fixed: 2, relocatable: 3 };
const SegmentType = { load: 1, linker: 3 };

/** Returns undefined unless the file is a complete program for this processor. */
export function parseElf(read: (offset: number, size: number) => Uint8Array): Elf | undefined {
  const bytesAt = (offset: number, size: number): Buffer => Buffer.from(offset < 0 ? [] : read(offset, size));
  const header = bytesAt(0, fileHeaderSize);
  if (header.length < fileHeaderSize || !header.toString('latin1').startsWith(magic)) return undefined;
  const type = header.readUInt16LE(16);
  if (header.readUInt16LE(18) !== elfMachine || !Object.values(Type).includes(type)) return undefined;

  const [tableOffset, headerCount] = [longAt(header, 32), header.readUInt16LE(56)];
  const table = bytesAt(tableOffset, headerCount * programHeaderSize);
  if (table.length < headerCount * programHeaderSize) return undefined;
  const all = Array.from({ length: headerCount }, (_, index) => segmentOf(table.subarray(index * programHeaderSize)));
  const segments = all.filter((segment) => segment.type === SegmentType.load);
  const isCutOff = segments.some(
    ({ offset, fileSize }) => fileSize > 0 && bytesAt(offset + fileSize - 1, 1).length === 0,
  );
  const withTable =
    segments.findLast(({ offset, fileSize }) => offset <= tableOffset && tableOffset < offset + fileSize) ??
    segments[0];
  if (withTable === undefined || isCutOff) return undefined;

  const linker = all.find((segment) => segment.type === SegmentType.linker);
  return {
    isRelocatable: type === Type.relocatable,
    entry: longAt(header, 24),
    segments,
    headers: withTable.address + tableOffset - withTable.offset,
    headerCount,
    linker: linker && bytesAt(linker.offset, pageSize).toString().split('\0')[0],
  };
}

function segmentOf(bytes: Buffer): Segment {
  const flags = bytes.readUInt32LE(4);
  return {
    type: bytes.readUInt32LE(0),
    protection:
      (flags & 4 ? Protection.read : 0) | (flags & 2 ? Protection.write : 0) | (flags & 1 ? Protection.execute : 0),
    offset: longAt(bytes, 8),
    address: longAt(bytes, 16),
    fileSize: longAt(bytes, 32),
    memorySize: longAt(bytes, 40),
  };
}
