import { expect, test } from 'vitest';
import type { Target } from '#harness/core/model/target';
import { ignoredPathsOf, mayHoldData, outsideCaveat } from './outside-files.ts';

const system = { programs: () => ({ db: { ignore: ['cpus', '/cache/'] } }) } as unknown as NonNullable<
  Target['system']
>;

test.each([
  ['/wal/log', true],
  ['/locks/a.lock', true],
  ['/cached', true],
  ['/cache/a', false],
  ['/tmp/server.pid', false],
  ['/run/postgresql/.s.PGSQL.5432.lock', false],
  ['/app/__pycache__/main.cpython-311.pyc', false],
  ['/tmp/hsperfdata_root/7', false],
  ['/tmp/mysqlx.sock.lock', false],
  ['/tmp/orders.lock', true],
])('%s may hold data: %s', (path, expected) => {
  expect(mayHoldData(path, ignoredPathsOf('db-1', { system }, {}))).toBe(expected);
});

test('a caveat is the same for all numbered files of a kind', () => {
  expect(outsideCaveat('/wal/n1/00000000000000a7-17.wal')).toBe(outsideCaveat('/wal/n2/000000000000000f-0.wal'));
  expect(outsideCaveat('/wal/log-17')).toContain('`/wal/log-*`');
});
