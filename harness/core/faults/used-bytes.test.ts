import { expect, it } from 'vitest';
import { createRandom } from '../util/random.ts';
import { drawUsedBytes } from './used-bytes.ts';

const contents: Record<string, Uint8Array> = {
  log: new Uint8Array(10_000).fill(7, 500, 600),
  term: Uint8Array.of(0, 3),
};
const read = (file: string): Uint8Array => contents[file] ?? new Uint8Array(10_000);

it('hits only used bytes, in any file, and mostly in the one with the records', () => {
  const random = createRandom(1);
  const draws = Array.from(
    { length: 100 },
    () => drawUsedBytes(['spare', 'log', 'term'], read, 4, random) ?? [],
  ).flat();
  const hits = draws.map(({ file, offsets }) => offsets.map((offset) => read(file)[offset]).join());
  expect(new Set(hits)).toEqual(new Set(['7,7,7,7', '3']));
  expect(draws.filter(({ file }) => file === 'log').length).toBeGreaterThan(75);
});

it('finds nothing in unused space', () => {
  expect(drawUsedBytes(['spare'], read, 1, createRandom(1))).toBeUndefined();
});
