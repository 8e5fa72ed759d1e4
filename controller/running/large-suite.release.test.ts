/** What a suite of many patterns stores and prints, and that every command can open what it stores. */

import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { forgetfulConfig } from '../../cli/testing/tiny-config.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import { lacksChromium, launchChromium } from '../../test/testing/chromium.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-large-'));
const cli = (line: string) => runCli(folder, line.split(' '));
const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const testIn = (run: string, id: string) =>
  readSuite(join(folder, run), 'findings').findings.find(({ pattern }) => pattern.id === id)?.tests[0];
const copy = (name: string): void => cpSync(join(folder, 'large'), join(folder, name), { recursive: true });
let output = '';

beforeAll(async () => {
  writeFileSync(join(folder, 'pitchpole.config.ts'), forgetfulConfig);
  output = (await cli('run --results large')).out;
  await cli('run a/p0 --results small');
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('prints a line per target, and one per pattern that did not pass', () => {
  const lines = output.split('\n').filter((line) => /^ \S /.test(line));
  expect(lines.map((line) => line.split(/ +/).slice(2, 4).join(' ')).sort()).toEqual([
    'a PASS',
    'b PASS',
    'broken/p0 FAIL',
  ]);
  expect(output).toMatch(/✓ a +PASS +11 patterns · 11 flaws reproduced · 22 runs/);
});

it('stores failures and small suites as plain files, and marks the rest', () => {
  expect(read(`large/${testIn('large', 'broken/p0')?.shown?.file}`)).toMatch(/^\{"t":"header"/);
  expect(testIn('small', 'a/p0')?.shown?.file).toBe('a-p0.forgets.fixed.jsonl');
  const { shown: fixed, buggy, shrunk } = testIn('large', 'a/p0') ?? {};
  expect([fixed?.file, fixed?.omittedFile]).toEqual([undefined, 'a-p0.forgets.fixed.jsonl.omitted']);
  const shown = readFileSync(join(folder, 'large', (shrunk?.run ?? buggy?.shown)?.compressedFile ?? ''));
  expect(gunzipSync(shown).toString()).toMatch(/^\{"t":"header"/);
  expect(read('large/broken-p0.html')).not.toContain('<script nonce');
});

it('links only to files that exist', () => {
  const links = [...read('large/a-p0.html').matchAll(/(?:href|src)="\.\/([^"]+)"/g)].map(([, name = '']) => name);
  expect(links).toContain('pitchpole-report.js');
  expect(links.filter((name) => !existsSync(join(folder, 'large', name)))).toEqual([]);
});

it('regenerates an omitted history byte for byte', async () => {
  copy('bytes');
  expect(await cli('replay bytes/a-p0.forgets.fixed.jsonl.omitted')).toMatchObject({ code: 0 });
  expect(read('bytes/a-p0.forgets.fixed.jsonl')).toBe(read('small/a-p0.forgets.fixed.jsonl'));
});

it.each([
  ['check large/a-p1.forgets.fixed.jsonl.omitted', 0],
  ['check large/a-p2.forgets.fixed.jsonl', 0],
  ['check large/a-p2.forgets.buggy.jsonl', 1],
  ['convert large/a-p3.forgets.fixed.jsonl --to edn', 0],
  ['replay large/a-p4.forgets.buggy.jsonl', 0],
  ['shrink large/a-p5.forgets.buggy.jsonl --no-futures', 0],
])('%s', async (line, code) => {
  expect(await cli(line)).toMatchObject({ code });
});

it.each([0, 2])(
  'writes the same pages again with %i workers',
  async (workers) => {
    const again = `again-${workers}`;
    copy(again);
    rmSync(join(folder, again, 'a-p0.html'));
    writeFileSync(join(folder, `${again}.config.ts`), forgetfulConfig.replace('workers: 0', `workers: ${workers}`));
    expect(await cli(`report ${again} --config ${again}.config.ts`)).toMatchObject({
      code: 0,
      err: expect.not.stringContaining('Warning'),
    });
    const markup = (run: string) => read(`${run}/a-p0.html`).replace(/.*<body>|<template.*/gs, '');
    expect(markup(again)).toBe(markup('large'));
  },
  120_000,
);

it('keeps the pages if their runs now end with an error', async () => {
  copy('throws');
  const config = forgetfulConfig.replace('const values = new Map();', "throw new Error('no values');");
  writeFileSync(join(folder, 'throws.config.ts'), config);
  expect(await cli('report throws --config throws.config.ts')).toMatchObject({
    code: 0,
    err: expect.stringMatching(/Warning: pitchpole cannot regenerate .* could not be regenerated either/),
  });
  expect(read('throws/a-p0.html')).toBe(read('large/a-p0.html'));
});

/** Copies the large suite, and changes the placeholder of one history. */
function withPlaceholder(name: string, changes: object): string {
  copy(name);
  const file = `${name}/a-p0.forgets.fixed.jsonl.omitted`;
  writeFileSync(join(folder, file), JSON.stringify({ ...JSON.parse(read(file)), ...changes }));
  return file;
}

it.each([
  ['version', { version: '0' }, 'Run the command with pitchpole 0.'],
  ['hash', { hash: '0' }, 'the code under test has changed'],
])(
  'says that it cannot regenerate another run with another %s, and keeps its page',
  async (field, changes, message) => {
    const file = withPlaceholder(field, changes);
    expect(await cli(`replay ${file}`)).toMatchObject({ code: 64, err: expect.stringContaining(message) });
    expect(await cli(`report ${field}`)).toMatchObject({ code: 0, err: expect.stringContaining(message) });
    expect(read(`${field}/a-p0.html`)).toBe(read('large/a-p0.html'));
  },
);

it('does not regenerate a history if only the values of the replies have changed', async () => {
  writeFileSync(
    join(folder, 'changed.config.ts'),
    forgetfulConfig.replace('values.set(key, input)', 'values.set(key, 0)'),
  );
  expect(await cli('replay large/b-p1.forgets.fixed.jsonl --config changed.config.ts')).toMatchObject({
    code: 64,
    err: expect.stringContaining('the code under test has changed'),
  });
});

it("merges shards, none of which reports the other's patterns as skipped", async () => {
  for (const index of [1, 2]) {
    const { out } = await cli(`run a b --shard ${index}/2 --results shards/${index} --reporter list --reporter junit`);
    expect(out).toContain('\n11 PASS · ');
    expect(read(`shards/${index}/junit.xml`)).not.toContain('<skipped');
  }
  expect(await cli('merge shards --results merged')).toMatchObject({
    code: 0,
    err: expect.not.stringContaining('Warning'),
  });
  expect(read('merged/b-p0.html')).not.toContain('not kept');
  expect(await cli('replay merged/b-p0.forgets.fixed.jsonl')).toMatchObject({ code: 0 });
}, 60_000);

it('--keep deletes older runs that passed, except around a --results folder', async () => {
  const run = async (line: string): Promise<string> => JSON.parse((await cli(`run ${line} --out kept --json`)).out).id;
  const [failed, first, second] = [await run('broken'), await run('a b'), await run('a/p0 --keep all')];
  await cli(`report ${first} --out kept`);
  await run('a/p0 --keep 1 --results kept/mine');
  const left = () => readdirSync(join(folder, 'kept')).sort();
  expect(left()).toEqual([failed, first, second, 'mine'].sort());
  const last = await run('a/p0 --keep 1');
  expect(left()).toEqual([failed, last, 'mine'].sort());
}, 60_000);

it.each(['0', '-1', '1.5', 'some'])('refuses --keep %s', async (value) => {
  expect(await cli(`run --keep=${value}`)).toMatchObject({ code: 64, err: expect.stringContaining('--keep') });
});

describe.skipIf(lacksChromium('a large suite'))('in a browser', () => {
  it('an abridged page runs the shared script', async () => {
    const browser = await launchChromium();
    try {
      const page = await browser.newPage();
      await page.goto(`file://${join(folder, 'large/a-p0.html')}`);
      await page.getByRole('button', { name: 'full history' }).click();
      await page.getByRole('group', { name: 'Full history' }).waitFor();
    } finally {
      await browser.close();
    }
  }, 60_000);
});
