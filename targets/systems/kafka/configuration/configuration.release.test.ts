import { expect, test } from 'vitest';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const run = (pattern: string, ...words: readonly string[]) =>
  runConfiguration(folderWith({}, 'kafka'), pattern, '--system-config', 'server.properties', ...words);

const start = async (text: string) =>
  (
    await runConfiguration(
      folderWith({ 'server.properties': text }),
      'kafka/config-start',
      '--system-config',
      'server.properties',
    )
  ).report;

test.each([
  ['failover-loss', { 'failover-loss': 'held' }],
  ['recovery', { recovery: 'measured' }],
  ['power-loss', { 'power-loss': 'held' }],
  ['duplicates', { duplicates: 'held' }],
])('the durable example passes the test of %s', async (row, outcomes) => {
  const result = await run(`kafka/config-${row}`);
  expect(result, JSON.stringify(result.report.guarantees)).toMatchObject({ code: 0, outcomes });
});

test('a lone in-sync replica and an unclean election lose records', async () => {
  const weak = ['--set', 'min.insync.replicas=1', '--set', 'unclean.leader.election.enable=true'];
  const result = await run('kafka/config-failover-loss', ...weak);
  expect(result).toMatchObject({ code: 1, outcomes: { 'failover-loss': 'violated' } });
});

const alone = 'process.roles=broker,controller\r\noffsets.topic.replication.factor=1\r\n';

test('a value of the wrong type is refused', async () => {
  expect((await start(`${alone}num.io.threads=many\r\n`)).start).toMatchObject({ outcome: 'refused', line: 3 });
});

test('a misspelled key is reported', async () => {
  const { settings } = await start(`${alone}min.insync.replica=2\r\n`);
  expect(settings.map(({ state }) => state)).toEqual(['in-effect', 'in-effect', 'ignored']);
});
