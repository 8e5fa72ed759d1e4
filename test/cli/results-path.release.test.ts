/** Every command takes the same path from runs to results, and crash points get all of it as an ordinary kind of test. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CrashResult } from '../../cli/crash/json.ts';
import { findingReplay } from '../../reports/model.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import { program, run } from '../testing/program.ts';

const store = `
const rows = [];
require('node:http').createServer(({ method, url }, response) => {
  const [, key] = url.split('/');
  if (method === 'POST' && (process.env.BUG === 'repeats' || !rows.includes(key))) rows.push(key);
  if (method === 'POST' && process.env.BUG === 'twice') rows.push(key);
  response.end(JSON.stringify(rows));
}).listen(80);`;

const api = `
const call = (path, method) => fetch('http://store' + path, { method }).then((reply) => reply.text());
require('node:http').createServer(({ method, url }, response) => {
  call(url, method).catch(() => call(url, method))
    .then((body) => response.setHeader('content-type', 'application/json').end(body), () => response.writeHead(500).end());
}).listen(80);`;

/** Only the config file knows the variable, so a replay command that lacks it passes. */
const config = `
import { atMostOnce, defineService } from 'pitchpole';
const environment = { BUG: process.env.BUG ?? 'none' };
export default { builtIn: false, publicVariables: ['BUG'], workers: 0, ...more, targets: [defineService({
  name: 'app',
  programs: { store: { entry: 'store.cjs', ports: [80], environment }, api: { entry: 'api.cjs', ports: [80], after: ['store'] } },
  clientNodes: ['api'],
  nodes: ['api'],
  scenario: { duration: '1s', rate: 20 },
  actions: Object.fromEntries(['order', 'pay', 'ship'].map((name) => [name, ({ key, post }) => post('/' + key)])),
  invariants: ['order', 'pay', 'ship'].map((action) =>
    atMostOnce(action + 's', { action, read: async ({ get }) => (await get('/')).filter((key) => key.startsWith(action)) })),
})] };`;

const bug = { BUG: 'repeats' };
let folder: string;
const write = (name: string, more: object): void =>
  writeFileSync(join(folder, name), `const more = ${JSON.stringify(more)};${config}`);

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-results-'));
  writeFileSync(join(folder, 'store.cjs'), store);
  writeFileSync(join(folder, 'api.cjs'), api);
  write('pitchpole.config.mjs', {});
});
afterAll(() => rmSync(folder, { recursive: true }));

async function json(command: string, code: number, variables = bug) {
  const ended = await run([...command.split(' '), '--json'], folder, variables);
  expect(ended.code, ended.err + ended.out).toBe(code);
  return JSON.parse(ended.out);
}

async function expectSameFailure(command: string | undefined): Promise<void> {
  const script = command?.replace('npx pitchpole', `"${process.execPath}" "${program}"`) ?? '';
  const { exitCode, all } = await execa('/bin/sh', ['-c', script], {
    cwd: folder,
    extendEnv: false,
    reject: false,
    all: true,
  });
  expect({ command, exitCode, all }).toMatchObject({ exitCode: 1, all: expect.stringMatching(/duplicate/i) });
}

it('prints replay commands that fail in the same way in a clean environment', async () => {
  const twice = { BUG: 'twice' };
  const { findings } = await json('run app/none --seeds 1 --results load', 1, twice);
  await expectSameFailure(findings[0].replay);
  const shrunk = await json(`shrink load/${findings[0].tests[0].shown.file} --limit 1s`, 0, twice);
  await expectSameFailure(shrunk.replay);
  const replayed = await json(`replay ${shrunk.file}`, 1, twice);
  await expectSameFailure(readSuite(dirname(replayed.file), 'findings').findings.map(findingReplay)[0]);
  const { runs }: CrashResult = await json('crash app', 1);
  await expectSameFailure(runs[0]?.violations[0]?.replay);
  await expectSameFailure(`BUG=repeats npx pitchpole replay ${runs[0]?.history}`);
});

it('crash writes JUnit, and honours `results` and `knownFailures`', async () => {
  const knownFailures = [{ pattern: 'app/crash-points', until: '2999-01-01' }];
  write('known.config.mjs', { reporter: ['junit', 'list'], results: 'known', knownFailures });
  const { code, out } = await run(['crash', 'app', '--config', 'known.config.mjs'], folder, bug);
  expect({ code, out }).toMatchObject({ code: 0, out: expect.stringContaining('KNOWN') });
  expect(readFileSync(join(folder, 'known/junit.xml'), 'utf8')).toContain('app/crash-points');
  expect(existsSync(join(folder, 'known/index.html'))).toBe(false);
});

it('shards share the points, and their merged result replays the failure', async () => {
  const idsOf = (name: string): string[] =>
    readSuite(join(folder, name), 'findings').findings[0]?.tests[0]?.sweep?.points.map(({ id }) => id) ?? [];
  for (const part of [1, 2]) {
    await run(`run app/crash-points --seed 1 --shard ${part}/2 --results part${part}`.split(' '), folder, bug);
  }
  const { findings } = await json('merge part1 part2 --results merged', 1);
  const [first, second] = [idsOf('part1'), idsOf('part2')];
  expect([first.length > 0, second.length > 0, first.filter((id) => second.includes(id))]).toEqual([true, true, []]);
  expect(idsOf('merged').sort()).toEqual([...first, ...second].sort());
  await expectSameFailure(findings[0].replay);
});

it.each([
  ['run app/crash-points --rate 5', '--rate does not apply'],
  ['run app --points 2', 'none of the chosen tests has points'],
])('refuses `%s`', async (command, text) => {
  expect(await run(command.split(' '), folder)).toMatchObject({ code: 64, err: expect.stringContaining(text) });
});
