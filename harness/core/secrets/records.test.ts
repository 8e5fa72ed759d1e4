import { expect, test, vi } from 'vitest';
import { memoizedText } from './records.ts';

test('a page that later steps carry along is masked once, and not taken for another of its length', () => {
  const compute = vi.fn((text) => text.at(-1));
  const pages = ['a', 'b', 'a', 'b'].map((end) => 'x'.repeat(50_000) + end);

  expect(pages.map(memoizedText(compute))).toEqual(['a', 'b', 'a', 'b']);
  expect(compute).toHaveBeenCalledTimes(2);
});
