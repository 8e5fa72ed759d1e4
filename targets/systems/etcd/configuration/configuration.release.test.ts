import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const run = (pattern: string, ...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'etcd'), pattern, '--system-config', 'etcd.conf.yml', ...words);

const start = async (text: string) =>
  (
    await runConfiguration(
      folderWith({ 'etcd.conf.yml': text }),
      'etcd/config-start',
      '--system-config',
      'etcd.conf.yml',
    )
  ).report;

test('the durable example passes', async () => {
  expect(await run('etcd')).toMatchObject({
    code: 0,
    outcomes: { 'failover-loss': 'held', 'power-loss': 'held', 'stale-reads': 'held', recovery: 'measured' },
  });
});

test('unsafe-no-fsync loses writes in a power loss', async () => {
  const result = await run('etcd/config-power-loss', '--set', 'unsafe-no-fsync=true');
  expect(result).toMatchObject({ code: 1, outcomes: { 'power-loss': 'violated' } });
});

test('TLS without certificates is refused', async () => {
  const report = await start('name: a\nlisten-peer-urls: https://10.0.0.1:2380\n');
  expect(report.start).toMatchObject({ outcome: 'refused', line: 2, message: expect.stringContaining('TLS') });
});

test('a misspelled key is reported, in a file with a byte order mark and CRLF', async () => {
  const { settings } = await start('\uFEFFsnapshot-count: 500\r\nelection-timout: 5000\r\n');
  expect(settings.map(({ state }) => state)).toEqual(['in-effect', 'ignored']);
});
