import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const run = (pattern: string, ...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'consul'), pattern, '--system-config', 'consul.hcl', ...words);

const start = async (text: string) =>
  (await runConfiguration(folderWith({ 'consul.hcl': text }), 'consul/config-start', '--system-config', 'consul.hcl'))
    .report;

test('the recommended example passes', async () => {
  expect(await run('consul')).toMatchObject({
    code: 0,
    outcomes: { 'failover-loss': 'held', 'power-loss': 'held', 'stale-reads': 'held', recovery: 'measured' },
  });
});

test('clients that allow stale reads get them', async () => {
  const result = await run('consul/config-stale-reads', '--set', 'reads=stale');
  expect(result).toMatchObject({ code: 1, outcomes: { 'stale-reads': 'violated' } });
});

test('servers without retry_join never serve', async () => {
  const report = await start('server = true\nbootstrap_expect = 3\nperformance { raft_multiplier = 1 }\n');
  expect(report.start).toMatchObject({ outcome: 'never-serves', message: expect.stringContaining('retry_join') });
});

test('an unknown key is refused', async () => {
  const report = await start('{\r\n"server": true,\r\n"bootstrap_expects": 3\r\n}\r\n');
  expect(report.start).toMatchObject({ outcome: 'refused', line: 3 });
});
