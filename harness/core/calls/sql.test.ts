import { expect, test } from 'vitest';
import { parseStatement } from './sql.ts';

test.each([
  ["/* app:shop */ insert into public.orders values ('a; delete from b')", 'INSERT public.orders'],
  ['INSERT IGNORE INTO `payouts` VALUES (1) ON DUPLICATE KEY UPDATE n = 2', 'INSERT payouts'],
  ['SELECT extract(day from t), (SELECT 1 FROM b) FROM a FOR UPDATE SKIP LOCKED', 'SELECT a'],
  ['WITH due AS (SELECT id FROM jobs FOR UPDATE SKIP LOCKED) UPDATE jobs SET n = 1', 'UPDATE jobs'],
  ['WITH due AS (SELECT id FROM jobs) SELECT count(*) FROM due', 'SELECT due'],
  ['DELETE FROM ONLY jobs WHERE id = 1', 'DELETE jobs'],
  ['SELECT pg_advisory_lock(17)', 'SELECT pg_advisory_lock'],
  ['CALL pay(1, 2)', 'CALL pay'],
  ['SAVEPOINT sp_18', 'SAVEPOINT'],
  ['BEGIN; UPDATE a SET n = 1; UPDATE a SET n = 2; END;', 'BEGIN; UPDATE a; COMMIT'],
  ['DO $x$ BEGIN DELETE FROM a; END $x$', 'DO'],
  ['-- ping', undefined],
  [' select 1;', undefined],
])('%s has the label %s', (sql, label) => {
  expect(parseStatement(sql, 'postgres').label).toBe(label);
});

test.each([
  ['postgres', String.raw`INSERT INTO users (path, password) VALUES ('C:\', 'hunter2')`],
  ['postgres', 'ALTER ROLE ann PASSWORD $$hunter2$$'],
  ['mysql', String.raw`INSERT INTO api_keys VALUES ('it\'s', "hunter2")`],
  ['mysql', "CREATE USER ann IDENTIFIED BY 'hunter2"],
] as const)('a statement that names a secret has all its strings masked (%s: %s)', (dialect, sql) => {
  expect(parseStatement(sql, dialect).text).not.toContain('hunter2');
});

test('a long statement keeps its conditions', () => {
  const { text } = parseStatement(`SELECT ${'column, '.repeat(500)} id FROM orders WHERE id = 'o18'`, 'mysql');
  expect(text).toMatch(/^SELECT column.{600,700}WHERE id = 'o18'$/);
});
