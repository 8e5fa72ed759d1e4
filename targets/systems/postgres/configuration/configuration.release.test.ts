import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const withFiles = ['--system-config', 'postgresql.conf', '--system-config', 'pg_hba.conf'];
const runExample = (...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'postgres'), ...words, ...withFiles);

test('the durable example loses no write', async () => {
  const outcomes = { 'failover-loss': 'held', 'power-loss': 'held', recovery: 'measured' };
  expect(await runExample('postgres')).toMatchObject({ code: 0, outcomes });
});

test.each([
  ['synchronous_commit=local', 'failover-loss'],
  ['synchronous_commit=off', 'power-loss'],
])('with %s, it fails the row %s', async (setting, row) => {
  const result = await runExample(`postgres/config-${row}`, '--set', setting);
  expect(result).toMatchObject({ code: 1, outcomes: { [row]: 'violated' } });
});

test.each([
  ['postgresql.conf', 'fsync = on\nwal_keep_segments = 64\n', { line: 2 }, 'unrecognized configuration parameter'],
  ['pg_hba.conf', 'local all all peer\nhost all all 10.0.0.0/8 magic\n', { line: 2 }, 'invalid authentication method'],
  ['recovery.conf', "standby_mode = 'on'\n", {}, 'is not supported'],
])('names the place at which the server refuses %s', async (file, text, place, message) => {
  const { code, report } = await runConfiguration(folderWith({ [file]: text }), 'postgres', '--system-config', file);
  const refusal = { outcome: 'refused', file, ...place, message: expect.stringContaining(message) };
  expect({ code, ...report.start }).toMatchObject({ code: 1, ...refusal });
});
