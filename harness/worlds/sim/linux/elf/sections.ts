/** Reads the sections and the symbols of a program, as elf(5) describes them. */
import { longAt } from '../abi.ts';
import { type Entry, readEntry } from '../image/layer.ts';

export type Read = (offset: number, size: number) => Buffer;

export const readerOf =
  (entry: Entry): Read =>
  (offset, size) => {
    const bytes = readEntry(entry, Math.max(0, offset), size);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  };

export interface Section {
  readonly name: string;
  readonly address: number;
  readonly size: number;
  bytes(): Buffer;
}

export interface ElfSymbol {
  readonly name: string;
  readonly address: number;
  readonly size: number;
  readonly isFunction: boolean;
}

const sectionHeaderSize = 64;
const symbolSize = 24;
const functionType = 2;

export const textAt = (bytes: Buffer, at: number): string => bytes.toString('utf8', at, bytes.indexOf(0, at));

/** @throws RangeError if the headers are damaged */
export function sectionsOf(read: Read): ReadonlyMap<string, Section> {
  const header = read(0, 64);
  const [count, namesIndex] = [header.readUInt16LE(60), header.readUInt16LE(62)];
  if (count === 0) return new Map();
  const table = read(longAt(header, 40), count * sectionHeaderSize);
  const bytesOf = (at: number): Buffer => read(longAt(table, at + 24), longAt(table, at + 32));
  const names = bytesOf(namesIndex * sectionHeaderSize);
  const sections = Array.from({ length: count }, (_, index): Section => {
    const at = index * sectionHeaderSize;
    return {
      name: textAt(names, table.readUInt32LE(at)),
      address: longAt(table, at + 16),
      size: longAt(table, at + 32),
      bytes: () => bytesOf(at),
    };
  });
  return new Map(sections.map((section) => [section.name, section]));
}

/** Empty for a stripped program. */
export function symbolsOf(
  sections: ReadonlyMap<string, Section>,
  ofSymbols = '.symtab',
  ofNames = '.strtab',
): ElfSymbol[] {
  const [table, names] = [sections.get(ofSymbols)?.bytes(), sections.get(ofNames)?.bytes()];
  if (table === undefined || names === undefined) return [];
  return Array.from({ length: Math.floor(table.length / symbolSize) }, (_, index) => {
    const at = index * symbolSize;
    return {
      name: textAt(names, table.readUInt32LE(at)),
      address: longAt(table, at + 8),
      size: longAt(table, at + 16),
      isFunction: (table.readUInt8(at + 4) & 0xf) === functionType,
    };
  });
}
