import { expect, test } from 'vitest';
import { keyStatements, showingField, wrongRows } from './key-statements.ts';

test('a long statement is cut so that its table and the contested value are on the line', () => {
  const text = `db: UPDATE tasks SET ${'max_priority = 9, '.repeat(8)}priority = 2`;
  expect(showingField(text, 'tasks.priority').slice(0, 90)).toMatch(/^db: UPDATE tasks .* … .* priority = 2$/);
  expect(showingField(text, 'tasks.max_priority')).toBe(text);
});

test('a value that a serial order has too is wrong only if no other value is', () => {
  const race = { requests: ['a', 'b'], statements: [], runs: [], remedy: '' };
  const mixed = [
    { subject: 'x', cells: ['1', '1', '2'] },
    { subject: 'y', cells: ['2', '1', '2'] },
  ];
  const lost = { subject: 'z', cells: ['1', '2', '2'] };
  expect(wrongRows({ ...race, rows: [...mixed, lost] })).toEqual([lost]);
  expect(wrongRows({ ...race, rows: mixed })).toEqual(mixed);
});

test('the reads, writes and commits of the contested row are picked from many statements', () => {
  const story = [`SELECT n FROM "carts" WHERE id = 'a'`, `UPDATE "carts" SET n = 2 WHERE id = 'a'`, 'COMMIT'];
  const others = ['b', 'c', 'd', 'e'].flatMap((id) => [
    `SELECT n FROM carts WHERE id = '${id}'`,
    `INSERT INTO log VALUES ('${id}')`,
  ]);
  const statements = [1, 0].flatMap((request) =>
    [...others, ...story].map((text) => ({
      request,
      text: `db: ${text}`,
      ...(request === 0 && text === story[1] && { fault: 'held' }),
    })),
  );
  const rows = [{ subject: 'carts.n', cells: [] }];
  const picked = keyStatements({ requests: ['add', 'a second add'], statements, rows, runs: [], remedy: '' });
  expect(picked).toHaveLength(8);
  expect(picked.map(({ text }) => text.slice(4)).filter((text) => story.includes(text))).toEqual([...story, ...story]);
});
