import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const run = (pattern: string, ...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'mysql'), pattern, '--system-config', 'my.cnf', ...words);

const start = async (text: string) =>
  (await runConfiguration(folderWith({ 'my.cnf': text }), 'mysql/config-start', '--system-config', 'my.cnf')).report;

const withReplica = ['--system-config', 'replica.cnf'];

test('the durable example passes', async () => {
  expect(await run('mysql', ...withReplica)).toMatchObject({
    code: 0,
    outcomes: { 'failover-loss': 'held', 'power-loss': 'held', 'stale-reads': 'measured', recovery: 'measured' },
  });
});

test('a redo log that is not synced at commit loses writes in a power loss', async () => {
  const weak = ['--set', 'innodb_flush_log_at_trx_commit=0', '--set', 'sync_binlog=0'];
  const result = await run(
    'mysql/config-power-loss',
    '--nodes',
    '1',
    '--set',
    'rpl_semi_sync_source_enabled=OFF',
    ...weak,
  );
  expect(result).toMatchObject({ code: 1, outcomes: { 'power-loss': 'violated' } });
});

test('a primary that stops waiting for its replica loses writes in a failover', async () => {
  const result = await run('mysql/config-failover-loss', '--set', 'rpl_semi_sync_source_timeout=1000');
  expect(result).toMatchObject({ code: 1, outcomes: { 'failover-loss': 'violated' } });
});

test.each([
  ['an unknown variable', '[mysqld]\r\nsync_binlog = 1\r\nquery-cache-size = 0\r\n', 3, 'unknown variable'],
  ['a byte order mark', '\uFEFF[mysqld]\nsync_binlog = 1\n', 1, 'byte order mark'],
])('%s is refused', async (_, text, line, message) => {
  expect((await start(text)).start).toMatchObject({
    outcome: 'refused',
    line,
    message: expect.stringContaining(message),
  });
});
