import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { tinyConfig } from '../../cli/testing/tiny-config.ts';
import { openStore } from './folder.ts';
import { isLock, lockFolder } from './lock.ts';

let folder = '';
const at = (name: string): string => join(folder, 'r', name);
const names = (): string[] => readdirSync(at('.')).sort();
const reporters = ['html', 'junit', 'github'].flatMap((name) => ['--reporter', name]);
const run = async (pattern: string): Promise<number> =>
  (await runCli(folder, ['run', pattern, '--results', 'r', ...reporters])).code;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-own-'));
  mkdirSync(at('.'));
  writeFileSync(join(folder, 'pitchpole.config.ts'), tinyConfig());
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each(['fixtures.jsonl', 'result.json', 'progress.json', '.manifest.json', '.reserve'])(
  'a foreign %s does not make a results folder',
  async (name) => {
    writeFileSync(at(name), '{}');
    expect(await run('mine/good')).toBe(64);
    expect(names()).toEqual([name]);
  },
);

test.each(['this', 'an earlier'])('a run of %s release is replaced, and other files stay', async (release) => {
  await run('mine/bad');
  if (release !== 'this') rmSync(at('.manifest.json'));
  const foreign = ['mine-bad.harmless.fixed.copy.jsonl', 'mine-bad.harmless.fixed.notes.log'];
  for (const name of foreign) writeFileSync(at(name), readFileSync(at('mine-bad.harmless.fixed.jsonl')));
  expect(await run('mine/good')).toBe(0);
  expect(names().filter((name) => name.startsWith('mine-bad'))).toEqual(foreign);
});

test('a second run is refused while the first is writing, but not by the lock of a killed one', async () => {
  await run('mine/bad');
  const [before, unlock] = [names(), lockFolder(at(''))];
  expect(await run('mine/good')).toBe(64);
  unlock();
  expect(names()).toEqual(before);
  writeFileSync(at(`.pitchpole-${hostname()}+${2 ** 30}+1.${'0'.repeat(36)}.lock`), '');
  expect([await run('mine/good'), names().filter(isLock)]).toEqual([0, []]);
});

test('the files of a killed run are replaced', async () => {
  const store = openStore(folder, { out: 'out', results: 'r' }, 'id', { patterns: ['mine/bad'] });
  store.openHistory('mine-bad.harmless.fixed.jsonl').close();
  writeFileSync(at('mine-bad.harmless.buggy.n1.log'), 'started');
  expect(await run('mine/good')).toBe(0);
  expect(names().filter((name) => name.startsWith('mine-bad'))).toEqual([]);
});

test.each(['index.html', 'junit.xml', 'result.json', 'mine-good.load.run.jsonl'])(
  'nothing is deleted if a foreign file or a link has replaced %s',
  async (name) => {
    await run('mine/good');
    const before = names();
    writeFileSync(at(name), 'mine');
    expect(await run('mine/good')).toBe(64);
    rmSync(at(name));
    symlinkSync('../elsewhere', at(name));
    expect(await run('mine/good')).toBe(64);
    expect(names()).toEqual(before);
  },
);

test('a result cannot list a file outside its folder', async () => {
  await run('mine/good');
  const result = readFileSync(at('result.json'), 'utf8');
  writeFileSync(at('result.json'), result.replace('mine-good.load.run.jsonl', '../pitchpole.config.ts'));
  expect(await run('mine/good')).toBe(0);
  expect(readdirSync(folder)).toContain('pitchpole.config.ts');
});
