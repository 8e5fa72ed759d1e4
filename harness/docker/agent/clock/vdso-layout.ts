/**
 * Where in a vDSO the code of ours goes that takes the place of its clock functions.
 *
 * A function may be too short for it. Since Linux 6.8 some compilers leave only a jump of five bytes at its symbol,
 * and before 5.3 `time` had 32. The code then lies where nothing runs: in the tail of the mapping, behind the end of the
 * ELF file, or behind code of ours in a function that it has replaced; and the symbol jumps there.
 */
import { type FunctionName, patchedFunctions, type Stub, stubs } from './vdso-code.ts';

export interface Place {
  readonly name: FunctionName;
  readonly stub: Stub;
  /** Where programs enter. */
  readonly entry: number;
  /** Where the code lies: at the entry, or elsewhere, and then there is a jump at the entry. */
  readonly offset: number;
}

/** A part of the image, its end excluded. */
interface Span {
  start: number;
  readonly end: number;
}

interface Section extends Span {
  readonly type: number;
  readonly isCode: boolean;
  /** Index of another section that it refers to. */
  readonly link: number;
}

interface Elf {
  readonly sections: readonly Section[];
  /** The dynamic symbols that are defined here, and where each begins. */
  readonly symbols: ReadonlyMap<string, number>;
  /** Where functions begin that have no symbol; undefined where the image does not say. */
  readonly functions: readonly number[] | undefined;
  /** Behind all that belongs to the file. */
  readonly end: number;
}

const jumpBytes = 5;

/**
 * The same for an image that is patched already.
 * @param image the whole mapping
 * @throws where there is no room
 */
export function layOut(image: Buffer): Place[] {
  const { sections, symbols, functions, end } = readElf(image);
  const borders = [
    ...symbols.values(),
    ...(functions ?? []),
    ...sections.flatMap((section) => [section.start, section.end]),
  ];
  const spaceAt = (at: number): number => Math.min(image.length, ...borders.filter((border) => border > at)) - at;
  const wanted = patchedFunctions.flatMap((name) => {
    const entry = symbols.get(name);
    return entry === undefined ? [] : [{ name, stub: stubs[name], entry }];
  });
  const free: Span[] = [{ start: end, end: image.length }];
  for (const { stub, entry } of wanted) {
    // Only where all functions are known is it certain that what follows is the rest of this one.
    if (functions !== undefined && stub.length <= spaceAt(entry)) {
      free.push({ start: entry + stub.length, end: entry + spaceAt(entry) });
    }
  }
  return wanted.map(({ name, stub, entry }) => {
    if (stub.length <= spaceAt(entry)) return { name, stub, entry, offset: entry };
    const span = free.find((candidate) => aligned(candidate.start) + stub.length <= candidate.end);
    if (span === undefined || spaceAt(entry) < jumpBytes) {
      throw new Error(`${name} has ${spaceAt(entry)} bytes in this kernel's vDSO, ${stub.length} are needed`);
    }
    const offset = aligned(span.start);
    span.start = offset + stub.length;
    return { name, stub, entry, offset };
  });
}

/** Words that are written while others read them must not lie across two cache lines. */
const aligned = (offset: number): number => Math.ceil(offset / 16) * 16;

/** What stands at the entry where the code lies elsewhere. */
export function jumpOf({ entry, offset }: Place): Buffer {
  const jump = Buffer.from([0xe9, 0, 0, 0, 0]);
  jump.writeInt32LE(offset - entry - jumpBytes, 1);
  return jump;
}

export function isPatched(image: Buffer, place: Place): boolean {
  const { stub, entry, offset } = place;
  const holds = (at: number, bytes: Buffer): boolean => image.subarray(at, at + bytes.length).equals(bytes);
  return holds(offset, stub.code) && (entry === offset || holds(entry, jumpOf(place)));
}

/** The parts of a 64-bit ELF image that say where its functions are. */
function readElf(image: Buffer): Elf {
  const u64 = (at: number): number => Number(image.readBigUInt64LE(at));
  const table = u64(0x28);
  const [size, count] = [image.readUInt16LE(0x3a), image.readUInt16LE(0x3c)];
  const sections = Array.from({ length: count }, (_, index): Section => {
    const at = table + index * size;
    const start = u64(at + 0x18);
    return {
      ...{ type: image.readUInt32LE(at + 4), isCode: (u64(at + 8) & 4) !== 0, link: image.readUInt32LE(at + 0x28) },
      ...{ start, end: start + u64(at + 0x20) },
    };
  });
  const symbols = new Map<string, number>();
  for (const { type, start, end, link } of sections) {
    if (type !== 11) continue; // SHT_DYNSYM
    const strings = sections[link]?.start ?? 0;
    for (let symbol = start; symbol < end; symbol += 24) {
      const name = strings + image.readUInt32LE(symbol);
      const offset = u64(symbol + 8);
      // Others, such as the name of a version, lie nowhere.
      if (sections.some((section) => section.isCode && offset >= section.start && offset < section.end)) {
        symbols.set(image.toString('latin1', name, image.indexOf(0, name)), offset);
      }
    }
  }
  const end = Math.max(table + count * size, ...sections.map((section) => section.end));
  return { sections, symbols, functions: functionsOf(image), end };
}

/** From the table by which exceptions find their frames (PT_GNU_EH_FRAME), in the one form that linkers give it. */
function functionsOf(image: Buffer): number[] | undefined {
  const [table, size, count] = [
    Number(image.readBigUInt64LE(0x20)),
    image.readUInt16LE(0x36),
    image.readUInt16LE(0x38),
  ];
  for (let index = 0; index < count; index++) {
    const header = table + index * size;
    if (image.readUInt32LE(header) !== 0x6474e550) continue;
    const at = Number(image.readBigUInt64LE(header + 8));
    if (image.readUInt32BE(at) !== 0x011b033b) return undefined;
    return Array.from({ length: image.readUInt32LE(at + 8) }, (_, row) => at + image.readInt32LE(at + 12 + 8 * row));
  }
  return undefined;
}
