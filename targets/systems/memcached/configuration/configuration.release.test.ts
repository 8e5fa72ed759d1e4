import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const run = (pattern: string, ...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'memcached'), pattern, '--system-config', 'memcached.conf', ...words);

const start = async (text: string) =>
  (
    await runConfiguration(
      folderWith({ 'memcached.conf': text }),
      'memcached/config-start',
      '--system-config',
      'memcached.conf',
    )
  ).report;

test('the example passes, and its options are in effect', async () => {
  const { code, outcomes, report } = await run('memcached');
  expect({ code, outcomes }).toMatchObject({ code: 0, outcomes: { 'stale-reads': 'held', recovery: 'measured' } });
  expect(report.settings.filter(({ state }) => state !== 'in-effect')).toMatchObject([{ name: 'listen' }]);
});

test('an item size above half of the memory is refused', async () => {
  const report = await start('-m 64\r\n-I 128m\r\n');
  expect(report.start).toMatchObject({ outcome: 'refused', line: 2, message: expect.stringContaining('item size') });
});

test('an option after a byte order mark has no effect', async () => {
  expect((await start('\uFEFF-m 128\n-t 2\n')).settings.map(({ state }) => state)).toEqual(['changed', 'in-effect']);
});
