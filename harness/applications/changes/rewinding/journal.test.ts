import { expect, test } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { Journal } from './journal.ts';
import { rewinderOf } from './rows.ts';

test('any mark can be reached from any other, with its duplicate rows', async () => {
  const [journal, random] = [new Journal(), createRandom(1)];
  const rows: string[] = [];
  const { mark } = rewinderOf({
    journal,
    skipped: new Map(),
    pull: async () => journal.replace('table', rows),
    async write([edit]) {
      for (const { text } of edit?.gone ?? []) rows.splice(rows.indexOf(text), 1);
      for (const { text } of edit?.back ?? []) rows.push(text);
    },
  });
  const marks = [];
  for (let step = 0; step < 500; step++) {
    marks.push({ restore: await mark(), wanted: rows.toSorted() });
    rows.splice(random.int(0, rows.length), random.int(0, 2), ...String(random.int(0, 99)));
    if (random.chance(0.7)) continue;
    const { restore, wanted } = random.pick(marks);
    await restore({ counters: 'marked' });
    expect(rows.toSorted()).toEqual(wanted);
  }
});

test('a mark keeps only what has changed since the one before', () => {
  const journal = new Journal();
  journal.replace('table', ['a', 'b', 'c']);
  const first = journal.mark();
  expect(journal.mark()).toBe(first);
  journal.replace('table', ['a', 'b', 'c', 'd']);
  expect([first.delta.size, journal.mark().delta.size]).toEqual([0, 1]);
});
