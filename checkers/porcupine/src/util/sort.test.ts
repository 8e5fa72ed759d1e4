import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sortedIndices } from './sort.ts';

test('matches the built-in stable sort, including infinite keys', async () => {
  const key = fc.oneof(
    fc.integer({ min: -9, max: 9 }),
    fc.double({ noNaN: true }),
    fc.constant(Number.POSITIVE_INFINITY),
  );
  await fc.assert(
    fc.property(fc.array(key, { maxLength: 100, size: 'max' }), (keys) => {
      expect(sortedIndices(keys)).toEqual([...keys.keys()].sort((a, b) => (keys[a] as number) - (keys[b] as number)));
    }),
  );
});
