import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCli } from '#cli/testing/run-cli';
import type { SuiteResult } from '#targets/catalogue/results';
import { folderWith, runConfiguration } from '../../testing/run-configuration.ts';

const withFile = ['--system-config', 'redis.conf'];

test('the durable example passes, and its stored run can be reported and replayed', async () => {
  const folder = folderWith({}, 'redis');
  const { code, outcomes, json } = await runConfiguration(folder, 'redis', ...withFile, '--results', 'out');
  expect({ code, outcomes }).toMatchObject({ code: 0, outcomes: { 'power-loss': 'held', recovery: 'measured' } });

  expect((await runCli(folder, ['report', 'out'])).code).toBe(0);
  expect(readFileSync(join(folder, 'out/index.html'), 'utf8')).toContain('acknowledged writes were lost');

  appendFileSync(join(folder, 'redis.conf'), 'appendonly no\n');
  const history = (JSON.parse(json) as SuiteResult).findings[0]?.tests[0]?.shown?.file;
  expect(await runCli(folder, ['replay', `out/${history}`])).toMatchObject({
    code: 1,
    out: expect.stringContaining('lost-write'),
    err: expect.stringContaining('The configuration files have changed'),
  });
});

test('a later line overrides an earlier one and loses writes, unless --set overrides both', async () => {
  const folder = folderWith({ 'redis.conf': 'appendonly yes\nappendfsync always\nappendfsync everysec\n' });
  expect(await runConfiguration(folder, 'redis', ...withFile)).toMatchObject({
    code: 1,
    outcomes: { 'power-loss': 'violated' },
  });
  const changed = await runConfiguration(folder, 'redis', ...withFile, '--set', 'appendfsync=always');
  expect(changed).toMatchObject({ code: 0, outcomes: { 'power-loss': 'held' } });
});

test.each([
  ['a byte order mark', '\uFEFFappendonly yes\n', { outcome: 'refused', line: 1 }, 'byte order mark'],
  ['protected mode on a public address', 'bind 10.0.0.1\n', { outcome: 'never-serves' }, 'protected mode'],
])('does not serve with %s', async (_, text, start, message) => {
  const { code, report } = await runConfiguration(folderWith({ 'redis.conf': text }), 'redis', ...withFile);
  expect({ code, ...report.start }).toMatchObject({ code: 1, ...start, message: expect.stringContaining(message) });
});

test('a failover with Sentinel loses writes, unless clients wait for the replicas', async () => {
  const words = [
    'redis/config-failover-loss',
    '--nodes',
    '3',
    '--set',
    'requirepass=hunter2',
    '--set',
    'masterauth=hunter2',
  ];
  const plain = await runConfiguration(folderWith({}), ...words);
  expect(plain).toMatchObject({ code: 1, outcomes: { 'failover-loss': 'violated' } });
  const waiting = await runConfiguration(folderWith({}), ...words, '--set', 'waitsForReplicas=true');
  expect(waiting).toMatchObject({ code: 0, outcomes: { 'failover-loss': 'held' } });
});

test('a cluster recovers from the loss of a primary', async () => {
  const words = ['redis/config-recovery', '--set', 'cluster-enabled=yes', '--set', 'cluster-node-timeout=3000'];
  const { report } = await runConfiguration(folderWith({}), ...words);
  expect(report.guarantees.at(-1)?.result).toMatch(/^requests succeeded again/);
});
