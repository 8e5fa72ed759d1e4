import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SparseBytes } from './sparse-bytes.ts';

const nearChunkEdge = fc
  .tuple(fc.nat(2), fc.integer({ min: -3, max: 3 }))
  .map(([chunk, by]) => Math.max(0, chunk * 2 ** 18 + by));

test('behaves like a plain array across the edges of its chunks', async () => {
  const change = fc.tuple(nearChunkEdge, fc.option(fc.uint8Array({ minLength: 1, maxLength: 8 }), { freq: 3 }));
  const property = fc.property(fc.array(change), nearChunkEdge, (changes, start) => {
    let sparse = new SparseBytes();
    let plain = Buffer.alloc(0);
    for (const [offset, bytes] of changes) {
      plain = Buffer.concat([plain], bytes === null ? offset : Math.max(plain.length, offset + bytes.length));
      plain.set(bytes ?? [], offset);
      if (bytes === null) sparse = sparse.prefix(offset);
      else sparse.write(offset, bytes);
    }
    const fromExtents = Buffer.alloc(sparse.length);
    for (const [offset, bytes] of sparse.extents()) fromExtents.set(bytes, offset);
    return plain.equals(fromExtents) && plain.subarray(start).equals(sparse.read(start, Number.POSITIVE_INFINITY));
  });
  await fc.assert(property);
});

test('a copy and its original do not see the changes of each other', () => {
  const original = new SparseBytes();
  original.write(0, Uint8Array.of(1, 2, 3));
  const [whole, short] = [original.prefix(3), original.prefix(1)];
  const view = original.view(0, 3);
  whole.write(1, Uint8Array.of(8));
  original.write(0, Uint8Array.of(9));
  expect([original, whole, short].map((bytes) => [...bytes.read(0, 3)])).toEqual([[9, 2, 3], [1, 8, 3], [1]]);
  expect([...view]).toEqual([1, 2, 3]);
});

test('a hole takes no memory', () => {
  const sparse = new SparseBytes();
  sparse.write(2 ** 36, Uint8Array.of(1));
  expect(sparse.prefix(sparse.length).extents()).toEqual([[2 ** 36, Uint8Array.of(1)]]);
});
