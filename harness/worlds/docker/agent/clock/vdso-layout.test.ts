import { describe, expect, test } from 'vitest';
import { type FunctionName, patchedFunctions, stubs } from './vdso-code.ts';
import { isPatched, jumpOf, layOut, type Place } from './vdso-layout.ts';

interface Layout {
  /** Bytes from each function's start to the next one's. */
  readonly sizes: Readonly<Record<FunctionName | '__vdso_getcpu' | 'static', number>>;
  /** Bytes after the end of the file. */
  readonly tail: number;
  /** Whether the image has the unwind table, which also lists static functions. */
  readonly table?: boolean;
}

const page = 4096;

/** Builds a minimal vDSO: headers, dynamic symbols, code and the unwind table. */
function imageOf({ sizes, tail, table = true }: Layout): { image: Buffer; starts: ReadonlyMap<string, number> } {
  const image = Buffer.alloc(2 * page);
  const starts = new Map<string, number>();
  const [symbols, names, frames, code] = [0x100, 0x200, 0x280, 0x300];
  let [at, name, symbol] = [code, names + 1, symbols + 24];
  for (const [label, size] of Object.entries(sizes)) {
    starts.set(label, at);
    image.fill(0xcc, at, at + size);
    image.writeInt32LE(at - frames, frames + 12 + 8 * (starts.size - 1));
    if (label !== 'static') {
      image.write(`${label}\0`, name, 'latin1');
      image.writeUInt32LE(name - names, symbol);
      image.writeBigUInt64LE(BigInt(at), symbol + 8);
      [name, symbol] = [name + label.length + 1, symbol + 24];
    }
    at += size;
  }
  image.writeUInt32BE(0x011b033b, frames);
  image.writeUInt32LE(starts.size, frames + 8);
  const sections = [
    [0, 0, 0, 0, 0],
    [11, 2, symbols, symbol - symbols, 2],
    [3, 2, names, name - names, 0],
    [1, 6, code, at - code, 0],
  ] as const;
  const headers = 2 * page - tail - 64 * sections.length;
  expect(headers).toBeGreaterThanOrEqual(at);
  sections.forEach(([type, flags, start, size, link], index) => {
    const header = headers + 64 * index;
    image.writeUInt32LE(type, header + 4);
    image.writeBigUInt64LE(BigInt(flags), header + 8);
    image.writeBigUInt64LE(BigInt(start), header + 0x18);
    image.writeBigUInt64LE(BigInt(size), header + 0x20);
    image.writeUInt32LE(link, header + 0x28);
  });
  image.writeBigUInt64LE(0x40n, 0x20);
  image.writeBigUInt64LE(BigInt(headers), 0x28);
  image.writeUInt16LE(56, 0x36);
  image.writeUInt16LE(table ? 1 : 0, 0x38);
  image.writeUInt32LE(0x6474e550, 0x40);
  image.writeBigUInt64LE(BigInt(frames), 0x48);
  image.writeUInt16LE(64, 0x3a);
  image.writeUInt16LE(sections.length, 0x3c);
  return { image, starts };
}

function patch(image: Buffer, places: readonly Place[]): void {
  for (const place of places) {
    place.stub.code.copy(image, place.offset);
    if (place.entry !== place.offset) jumpOf(place).copy(image, place.entry);
  }
}

const roomy = { __vdso_clock_gettime: 896, __vdso_gettimeofday: 672, __vdso_time: 48, __vdso_getcpu: 48, static: 144 };
const jumps = { __vdso_clock_gettime: 16, __vdso_gettimeofday: 16, __vdso_time: 48, __vdso_getcpu: 48, static: 900 };

describe.each<[string, Layout, readonly FunctionName[]]>([
  ['from Debian 12 and 13, with room at every symbol', { sizes: roomy, tail: 0 }, []],
  [
    'from Ubuntu 24.04, with only a jump at each symbol',
    { sizes: jumps, tail: 1400 },
    ['__vdso_clock_gettime', '__vdso_gettimeofday'],
  ],
  [
    'from before Linux 5.3, with a short `time` and a full mapping',
    { sizes: { ...roomy, __vdso_time: 32 }, tail: 0 },
    ['__vdso_time'],
  ],
  [
    'in which a static function follows closely',
    {
      sizes: { __vdso_getcpu: 48, __vdso_gettimeofday: 672, __vdso_time: 48, __vdso_clock_gettime: 64, static: 900 },
      tail: 100,
    },
    ['__vdso_clock_gettime'],
  ],
])('a vDSO %s', (_, layout, elsewhere) => {
  test('fits every stub without overwriting other functions, and keeps its layout once patched', () => {
    const { image, starts } = imageOf(layout);
    const before = Buffer.from(image);
    const places = layOut(image);
    expect(places.map(({ name }) => name)).toEqual(patchedFunctions);
    expect(places.filter(({ entry, offset }) => entry !== offset).map(({ name }) => name)).toEqual(elsewhere);
    expect(places.some((place) => isPatched(image, place))).toBe(false);
    patch(image, places);
    expect(layOut(image)).toEqual(places);
    for (const place of places) {
      expect(isPatched(image, place)).toBe(true);
      expect(place.entry).toBe(starts.get(place.name));
      // The entry point jumps to the stub.
      if (place.entry !== place.offset) expect(place.entry + 5 + image.readInt32LE(place.entry + 1)).toBe(place.offset);
      expect(place.offset % 16).toBe(0);
    }
    const spans = places.map(({ offset, stub }) => [offset, offset + stub.length] as const).sort(([a], [b]) => a - b);
    spans.forEach(([start], index) => {
      expect(start).toBeGreaterThanOrEqual(spans[index - 1]?.[1] ?? 0);
    });
    expect(spans.at(-1)?.[1]).toBeLessThanOrEqual(image.length);
    for (const other of ['__vdso_getcpu', 'static'] as const) {
      const start = starts.get(other) as number;
      const end = start + layout.sizes[other];
      expect(image.subarray(start, end).equals(before.subarray(start, end)), other).toBe(true);
    }
  });
});

test('a vDSO without room is rejected with the available size', () => {
  const { image } = imageOf({ sizes: jumps, tail: 60 });
  const needed = stubs.__vdso_clock_gettime.length;
  expect(() => layOut(image)).toThrow(`__vdso_clock_gettime has 16 bytes in this kernel's vDSO, ${needed} are needed`);
});

test('without an unwind table, the space after a stub is not reused', () => {
  const sizes = { ...roomy, __vdso_time: 32 };
  expect(() => layOut(imageOf({ sizes, tail: 0, table: false }).image)).toThrow('__vdso_time has 32 bytes');
  expect(layOut(imageOf({ sizes, tail: 100, table: false }).image)).toHaveLength(3);
});
