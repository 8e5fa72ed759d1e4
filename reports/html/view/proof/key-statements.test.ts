import { expect, test } from 'vitest';
import { keyStatements } from './key-statements.ts';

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
