import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Body, crc32, encodeJson, frame, unframe } from './records.ts';

const bodies = (values: readonly unknown[]): Body[] => values.map((value) => encodeJson(value as string));
const values = fc.array(fc.oneof(fc.string(), fc.integer(), fc.array(fc.string())), { maxLength: 12 });

describe('records', () => {
  test('uses the standard CRC-32 of zip and Ethernet', () => {
    expect(crc32(new TextEncoder().encode('123456789'))).toBe(0xcbf43926);
  });

  test('round-trips records that were framed in several batches', async () => {
    await fc.assert(
      fc.property(values, values, (first, second) => {
        const head = frame(bodies(first), 0);
        const tail = frame(bodies(second), head.chain);
        const bytes = new Uint8Array([...head.bytes, ...tail.bytes]);
        const read = unframe(bytes, 0);
        expect(read.records).toEqual([...first, ...second]);
        expect(read.length).toBe(bytes.length);
        expect(read.chain).toBe(tail.chain);
      }),
    );
  });

  test('reads a prefix of the written records after any corruption or truncation', async () => {
    await fc.assert(
      fc.property(values, fc.nat(), fc.integer({ min: 1, max: 255 }), fc.nat(), (written, position, flip, cut) => {
        const { bytes } = frame(bodies(written), 0);
        const damaged = bytes.slice(0, bytes.length === 0 ? 0 : bytes.length - (cut % bytes.length));
        if (damaged.length > 0)
          damaged[position % damaged.length] = (damaged[position % damaged.length] as number) ^ flip;
        const { records, length } = unframe(damaged, 0);
        expect(records).toEqual(written.slice(0, records.length));
        expect(records.length).toBeLessThanOrEqual(written.length);
        expect(length).toBeLessThanOrEqual(damaged.length);
      }),
    );
  });

  test('rejects a stale record that follows an overwritten one', () => {
    const old = frame(bodies(['a', 'b', 'c']), 0).bytes;
    const fresh = frame(bodies(['x']), 0).bytes;
    // The records have equal lengths, so the new one ends exactly at the start of the old second one.
    const bytes = old.slice();
    bytes.set(fresh);
    expect(unframe(bytes, 0).records).toEqual(['x']);
  });

  test('does not read a run of zeros as a record', () => {
    expect(unframe(new Uint8Array(600), 0)).toMatchObject({ records: [], length: 0 });
  });
});
