import { expect, test } from 'vitest';
import { createLineSplitter, maxLogLine } from './lines.ts';

test('a line of 100 MB in small pieces is cut, and the lines around it are kept', () => {
  const lines: string[] = [];
  const { write, flush } = createLineSplitter((line) => lines.push(line));
  write('first\r');
  write('\n\n');
  const piece = 'x'.repeat(1000);
  for (let count = 0; count < 100_000; count++) write(piece);
  write('\nlast');
  flush();
  flush();
  expect(lines).toEqual(['first', '', `${'x'.repeat(maxLogLine)}… (100,000,000 characters in all)`, 'last']);
});
