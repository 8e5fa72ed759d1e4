/** No command changes a file that it did not write, whatever the file's name. */

import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sampled } from '../test/testing/sample.ts';
import { runCli } from './testing/run-cli.ts';
import { forgetfulConfig } from './testing/tiny-config.ts';

const root = mkdtempSync(join(tmpdir(), 'pitchpole-foreign-'));
const template = join(root, 'template');
const config = join(root, 'forgetful.ts');
const cli = (folder: string, line: string) =>
  runCli(folder, [...line.split(' '), ...(/^(new|claims)/.test(line) ? [] : ['--config', config])]);
const run = 'run a/p0';
const reporters = '--reporter html --reporter junit --reporter github';
const history = 'a-p0.forgets.fixed';

const resultNames = [
  ...['result.json', 'progress.json', 'live.json', '.manifest.json'].flatMap((name) => [name, `${name}.part`]),
  ...['index.html', 'junit.xml', 'summary.md', 'pitchpole-report.js', 'a-p0.html', 'mutants-a.html'],
  ...['jsonl', 'jsonl.gz', 'n1.log', 'trace.json.gz'].map((suffix) => `${history}.${suffix}`),
];
const otherNames = [
  '.reserve',
  '.git/HEAD',
  'fixtures.jsonl',
  'ci.log',
  'latest',
  '2020-01-01-000000-00000001/result.json',
];

beforeAll(async () => {
  mkdirSync(template);
  writeFileSync(config, forgetfulConfig);
  for (const flags of ['--results earlier', '--results shard --shard 1/1', '--out runs']) {
    await cli(template, `${run} ${reporters} ${flags}`);
  }
  cpSync(join(template, 'earlier'), join(template, 'stopped'), { recursive: true });
  const progress = {
    version: '1.2.3',
    baseSeed: 1,
    seeds: 1,
    twins: 'fixed',
    overrides: {},
    patterns: ['a/p0'],
    flaws: {},
  };
  writeFileSync(join(template, 'stopped/progress.json'), JSON.stringify(progress));
});
afterAll(() => rmSync(root, { recursive: true }));

const kinds = ['file', 'folder', 'link to a file', 'link to a folder', 'dangling link'] as const;
type Entry = readonly [name: string, kind: (typeof kinds)[number]];

const entriesOf = (names: readonly string[], maxLength: number) =>
  fc.uniqueArray(fc.tuple(fc.constantFrom(...names), fc.constantFrom(...kinds)), {
    maxLength,
    selector: ([name]) => name,
  });

/** A command, and the folder in which it writes or deletes. `<run>` is the folder of an old run. */
test.each([
  [`${run} ${reporters} --results earlier`, 'earlier'],
  [`${run} --out runs --keep 1`, 'runs'],
  [`${run} --out runs --keep 1`, 'runs/<run>'],
  [`run --out . --resume stopped ${reporters}`, 'stopped'],
  [`merge shard ${reporters} --results earlier`, 'earlier'],
  ['report earlier', 'earlier'],
  ['replay a/p0 --seed 1 --variant fixed --out runs', 'runs'],
  ['shrink a/p0 --seed 1 --limit 1ms --no-futures --out runs', 'runs'],
  [`convert shard/${history}.jsonl --to edn -o earlier/history.edn`, 'earlier'],
  ['new store', '.'],
])('`%s` leaves foreign files in %s unchanged', async (line, place) => {
  const property = fc.property(entriesOf(otherNames, 6), entriesOf(resultNames, 3), async (others, alike) => {
    const { code, err } = await runAmong([...others, ...alike], place, line);
    // Only a name like pitchpole's is a reason to refuse.
    expect(alike.length === 0 ? [0] : [0, 64, 65], err).toContain(code);
  });
  const examples: [Entry[], Entry[]][] = [[otherNames.map((name) => [name, 'file']), []]];
  await fc.assert<[Entry[], Entry[]]>(property, { numRuns: sampled(8), examples, endOnFailure: true });
});

test.each([
  [`${run} --results .`, 'fixtures.jsonl'],
  ['mutate a --out runs', 'runs/mutants/a.json'],
  ['mutate a --out runs', 'runs/mutants/a.html'],
  ['report earlier', 'earlier/junit.xml'],
  ['claims', '.pitchpole/claims.html'],
  ['new store', 'pitchpole.config.ts'],
])('`%s` is refused because of a foreign %s', async (line, name) => {
  for (const kind of kinds) expect((await runAmong([[name, kind]], '.', line)).code).toBe(64);
});

test.each(['merge shard --results shard', `convert shard/${history}.jsonl --to edn -o ./shard/${history}.jsonl`])(
  '`%s` does not replace its input',
  async (line) => {
    const before = contentOf(join(template, 'shard'));
    expect((await cli(template, line)).code).toBe(64);
    expect(contentOf(join(template, 'shard'))).toEqual(before);
  },
);

/** Runs a command in a copy of the template, and asserts that the entries and the targets of their links are unchanged. */
async function runAmong(entries: readonly Entry[], place: string, line: string) {
  const folder = mkdtempSync(join(root, 'case-'));
  cpSync(template, folder, { recursive: true });
  const outside = join(folder, 'outside');
  const targets = { 'link to a file': 'result.json', 'link to a folder': '.', 'dangling link': 'missing' };
  cpSync(join(template, 'earlier'), outside, { recursive: true });
  const [oldRun = ''] = readdirSync(join(folder, 'runs'));
  const paths = entries.map(([name, kind]) => {
    const path = join(folder, place.replace('<run>', oldRun), name);
    rmSync(path, { force: true });
    mkdirSync(kind === 'folder' ? path : dirname(path), { recursive: true });
    if (kind === 'file' || kind === 'folder') writeFileSync(kind === 'file' ? path : join(path, 'notes'), '{"id":1}');
    else symlinkSync(join(outside, targets[kind]), path);
    return path;
  });
  const before = [outside, ...paths].map(contentOf);
  const output = await cli(folder, line);
  expect([outside, ...paths].map(contentOf)).toEqual(before);
  rmSync(folder, { recursive: true });
  return output;
}

function contentOf(path: string): unknown {
  const stats = lstatSync(path);
  if (stats.isSymbolicLink()) return { target: readlinkSync(path) };
  return stats.isFile()
    ? readFileSync(path, 'latin1')
    : readdirSync(path).map((name) => [name, contentOf(join(path, name))]);
}
