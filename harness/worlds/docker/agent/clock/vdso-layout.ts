/**
 * Decides where in a vDSO to put the replacements for its clock functions.
 *
 * A function may be too short to overwrite: since Linux 6.8 some compilers leave only a 5-byte jump at the symbol, and
 * before 5.3 `time` had 32 bytes. The stub then goes into unused space (after the end of the ELF file, or in the rest
 * of another replaced function), and the symbol gets a jump to it.
 */
import { type FunctionName, patchedFunctions, type Stub, stubs } from './vdso-code.ts';

export interface Place {
  readonly name: FunctionName;
  readonly stub: Stub;
  /** The function's entry point. */
  readonly entry: number;
  /** The position of the stub. If it differs from `entry`, the entry holds a jump. */
  readonly offset: number;
}

/** A range of the image. `end` is exclusive. */
interface Span {
  start: number;
  readonly end: number;
}

interface Section extends Span {
  readonly type: number;
  readonly isCode: boolean;
  /** The index of the linked section. */
  readonly link: number;
}

interface Elf {
  readonly sections: readonly Section[];
  /** The offsets of the dynamic symbols that the image defines. */
  readonly symbols: ReadonlyMap<string, number>;
  /** The offsets of all functions, including those without a symbol. Undefined if the image does not list them. */
  readonly functions: readonly number[] | undefined;
  /** The end of the ELF file within the mapping. */
  readonly end: number;
}

const jumpBytes = 5;

/**
 * Places each stub. An image that is already patched gives the same result.
 * @param image the whole mapping
 * @throws if there is no room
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
    // The space after the stub certainly belongs to this function only if all functions are known.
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

/** A word that is written while other threads read it must not span two cache lines. */
const aligned = (offset: number): number => Math.ceil(offset / 16) * 16;

/** The jump from the entry point to a relocated stub. */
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

/** Reads the parts of a 64-bit ELF image that locate its functions. */
function readElf(image: Buffer): Elf {
  const u64 = (at: number): number => Number(image.readBigUInt64LE(at));
  const table = u64(0x28);
  const [size, count] = [image.readUInt16LE(0x3a), image.readUInt16LE(0x3c)];
  const sections = Array.from({ length: count }, (_, index): Section => {
    const at = table + index * size;
    const start = u64(at + 0x18);
    return {
      type: image.readUInt32LE(at + 4),
      isCode: (u64(at + 8) & 4) !== 0,
      link: image.readUInt32LE(at + 0x28),
      start,
      end: start + u64(at + 0x20),
    };
  });
  const symbols = new Map<string, number>();
  for (const { type, start, end, link } of sections) {
    if (type !== 11) continue; // SHT_DYNSYM
    const strings = sections[link]?.start ?? 0;
    for (let symbol = start; symbol < end; symbol += 24) {
      const name = strings + image.readUInt32LE(symbol);
      const offset = u64(symbol + 8);
      // Skip symbols that are not code, such as version names.
      if (sections.some((section) => section.isCode && offset >= section.start && offset < section.end)) {
        symbols.set(image.toString('latin1', name, image.indexOf(0, name)), offset);
      }
    }
  }
  const end = Math.max(table + count * size, ...sections.map((section) => section.end));
  return { sections, symbols, functions: functionsOf(image), end };
}

/** Reads function offsets from the unwind table (PT_GNU_EH_FRAME). Supports the one encoding that linkers emit. */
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
