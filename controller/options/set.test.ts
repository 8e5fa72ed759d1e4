import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { drawVaried } from '../../harness/run/varied.ts';
import { findPattern, selectPatterns, testNamed } from '../lookup.ts';
import { registryOf } from '../registry.ts';
import { flagsOf } from './options.ts';
import { readAssignments, underSet } from './set.ts';

const registry = registryOf({});
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-set-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const idsUnder = (filter: string, ...assignments: string[]): string[] =>
  underSet(selectPatterns(registry, [filter], undefined), readAssignments(JSON.stringify(assignments), '--set')).map(
    ({ pattern }) => pattern.id,
  );

it.each([
  ['version=6.2.0', { version: '6.2.0' }],
  ['["a=1","b=false","c=x=y","d="]', { a: 1, b: false, c: 'x=y', d: '' }],
  ['{"a":"1"}', { a: '1' }],
])('reads %s', (text, expected) => {
  expect(readAssignments(text, '--set')).toEqual(expected);
});

it.each(['version', '=1', '{"a":[1]}', 'null'])('refuses %s', (text) => {
  expect(() => readAssignments(text, '--set')).toThrow(`--set does not take \`${text}\`.`);
});

it('refuses an unknown setting and a value of another type', () => {
  expect(() => idsUnder('ioredis', 'verison=5.0.0')).toThrow('`ioredis` has no setting `verison`.');
  expect(() => idsUnder('ioredis', 'version=5')).toThrow('The setting `version` does not take `5`.');
});

it('passes any other option on to a package, but not to a mechanism', () => {
  expect(idsUnder('ioredis', 'commandTimeout=500')).toContain('ioredis/commands');
  expect(() => idsUnder('lock', 'commandTimeout=500')).toThrow('`lock` has no setting `commandTimeout`.');
});

it('leaves out the patterns that compare two values of the setting', () => {
  expect(idsUnder('ioredis', 'version=5.0.0')).toEqual(['ioredis/commands']);
  expect(idsUnder('ioredis', 'enableReadyCheck=false')).toContain('ioredis/dropped-commands');
  expect(() => idsUnder('ioredis/dropped-commands', 'version=5.0.0')).toThrow('compares two values of `version`');
});

it('no longer draws the setting from the seed, but still draws the others', () => {
  const selected = findPattern(registry, 'ioredis/commands');
  const set = { enableReadyCheck: false };
  const config = runConfigOf({ ...selected, test: testNamed(selected, undefined) }, 'sim', { set });
  const drawn = Array.from({ length: 20 }, (_, seed) => drawVaried({ ...config, seed }).settings);
  expect(new Set(drawn.map((settings) => settings.enableReadyCheck))).toEqual(new Set([false]));
  expect(new Set(drawn.map((settings) => settings.enableOfflineQueue)).size).toBe(2);
  expect(flagsOf({ set })).toEqual(['--set', 'enableReadyCheck=false']);
});

it('records the setting in the history, and replays a history with another value', async () => {
  const replay = async (...words: string[]) => {
    const { file } = JSON.parse((await runCli(folder, ['replay', ...words, '--json'])).out) as { file: string };
    return { file, header: readHistory(file).history.header };
  };
  const first = await replay('lock/double-grant', '--seed', '1', '--duration', '1s', '--set', 'maximumTtlMs=700');
  expect(first.header).toMatchObject({ variant: { maximumTtlMs: 700 }, changed: { set: { maximumTtlMs: 700 } } });
  expect((await replay(first.file)).header.variant).toEqual(first.header.variant);
  expect((await replay(first.file, '--set', 'maximumTtlMs=800')).header.variant.maximumTtlMs).toBe(800);
});
