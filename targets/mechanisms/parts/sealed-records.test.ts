import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seal, unseal } from './sealed-records.ts';

const strict = { checksum: true, goOn: true };
const file = (values: readonly string[]): Uint8Array => {
  const records = values.map((value, number) => seal(number, value));
  return new Uint8Array(records.flatMap((record) => [...record]));
};

test('a flipped bit loses only the record that contains it and alters no other', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string(), { minLength: 1, maxLength: 8 }), fc.nat(), (values, place) => {
      const bytes = file(values);
      const bit = place % (bytes.length * 8);
      bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
      const read = unseal(bytes, strict);
      expect(read.length).toBe(values.length - 1);
      for (const [number, value] of read) expect(value).toBe(values[number]);
    }),
    { seed: 3, numRuns: 500 },
  );
});

test('a torn tail is ignored, and corruption goes undetected without checksums', () => {
  const bytes = file(['a', 'b']);
  expect(unseal(bytes.subarray(0, -1), strict)).toEqual([[0, 'a']]);
  bytes[13] = 'x'.charCodeAt(0);
  expect(unseal(bytes, strict)).toEqual([[1, 'b']]);
  expect(unseal(bytes, { checksum: true, goOn: false })).toEqual([]);
  expect(unseal(bytes, { checksum: false, goOn: true })[0]).toEqual([0, 'x']);
});
