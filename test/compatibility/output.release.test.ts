/**
 * The JSON that commands print and store has the fields and values of earlier releases, after their migration. Each `<commit>-output.json.gz` holds the arguments, exit
 * code and JSON of each command, recorded from a build of that commit in `project/`. Never edit them.
 */

import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { upgradeResult } from '../../harness/histories/upgrade/result.ts';
import { provideImages } from '../examples/images.ts';
import { run } from '../testing/program.ts';
import { readRecord, restoreRun } from './records.ts';

interface Output {
  readonly code: number | null;
  readonly printed: unknown;
  /** The `result.json` of each run that the command stored. */
  readonly stored: readonly unknown[];
}

const recorded = ['1f1cbc9', 'df2d2cfd', '7f2163ce', 'bd3bd5ce', '5dab48c2', '902ee51c'].flatMap((commit) =>
  Object.entries(readRecord<Record<string, Output & { words: string[] }>>(`${commit}-output.json.gz`)),
);

/** A search may draw and play its trials differently in each release, so only its fields and their types are kept. */
const dependsOnTrials = / = |\.coverage\.(counts\.|goals\[)|\.earlyEnd\.|\.(acceptedCrashes|untested)\[|\.leastServed:/;

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-output-'));
cpSync(new URL('project', import.meta.url), folder, { recursive: true });
// Some commands replay its histories.
restoreRun('902ee51c-node', folder);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each(recorded)('%s', async (_, { words, ...before }) => {
  const out = mkdtempSync(join(folder, 'runs-'));
  const { code, out: printed, err } = await run([...words, '--json'], folder, { PITCHPOLE_OUT: out });
  expect(code, err).toBe(before.code);
  const results = readdirSync(out).map((name) => join(out, name, 'result.json'));
  const stored = results
    .filter((file) => existsSync(file))
    .map((file): unknown => JSON.parse(readFileSync(file, 'utf8')));
  const now = new Set(factsOf({ code, printed: JSON.parse(printed), stored } satisfies Output));
  // `crash --keep-going` stored the points after a failure as a second run, which wrongly said that the test had passed.
  const expected =
    words[0] === 'crash' && words.includes('--keep-going') ? { ...before, stored: before.stored.slice(0, 1) } : before;
  const isSearch = words.includes('--search') || (words[0] === 'replay' && words.includes('--seeds'));
  const facts = [...new Set(factsOf(upgraded(expected)))].filter((fact) => !isSearch || !dependsOnTrials.test(fact));
  const isDropped = (fact: string): boolean =>
    dropped.test(fact) || (isOfService(words) && fact.startsWith('.printed.label'));
  expect(facts.filter((fact) => !now.has(fact) && !isDropped(fact))).toEqual([]);
});

/** Format 2 has no empty list of flaws. The migration cannot know that a run of one crash point belongs to a test of points. */
const dropped = /\.pattern\.flaws: array$|\[crash-points\]\.test\.kind = load$/;

/** Only a flaw has a label. */
const isOfService = (words: readonly string[]): boolean => words[0] === 'shrink' && !words.join().includes('lock');

/** The migration leaves the names of files alone. */
const withoutLabel = (file: string): string =>
  file.replace(/\.(flawed|buggy|sabotaged)\./, '.buggy.').replace(/\.(fixed|run)\./, '.run.');

/** What format 2 calls the fields of `shrink --json`, `crash --json` and `stability --json`. */
const renamed: Readonly<Record<string, string>> = { twins: 'variants', convicted: 'failed', flawed: 'buggy' };

function upgraded(value: unknown, parent = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => upgraded(item, parent));
  if (typeof value !== 'object' || value === null) return value === 'flawed' ? 'buggy' : value;
  if ('baseSeed' in value && 'findings' in value) return upgradeResult(value as never);
  const nameOfField = (name: string) =>
    name === 'twin' ? (parent === 'twins' ? 'variant' : 'label') : (renamed[name] ?? name);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [nameOfField(name), upgraded(item, name)]));
}

it.each([
  ['1f1cbc9', 'twice-none.none.shrunk.jsonl', 'pitchpole.config.ts', '"duplicate-effect"'],
  ['df2d2cfd', 'tickets-races.races.fixed.jsonl', 'flows.config.ts', 'race/buy.pay'],
  ['7f2163ce', 'limiter-false-limiting.user-returns.shrunk.jsonl', 'contract.config.ts', '"over-admission"'],
  ['bd3bd5ce', 'journal-generated.generated.shrunk.jsonl', 'generated.config.ts', '"inconsistent-offsets"'],
  [
    '5dab48c2-module',
    'quota-false-limiting.heavy-neighbor.fixed.0x00000001.jsonl',
    'module.config.ts',
    '"over-admission"',
  ],
  ['1fec833c-load', 'twice-none.none.shrunk.jsonl', 'pitchpole.config.ts', '"duplicate-effect"'],
])('a failure that %s stored is still one when it is checked or replayed', async (commit, file, config, finding) => {
  const history = join(restoreRun(commit, folder), file);
  for (const command of ['check', 'replay']) {
    const { code, out, err } = await run([command, history, '--config', config, '--json'], folder);
    expect(code, err).toBe(1);
    expect(out).toContain(finding);
  }
});

it.each(['bd3bd5ce', '5dab48c2'])('the replay of a search that %s stored draws new steps', async (commit) => {
  const history = join(restoreRun(commit, folder), 'journal-generated.generated.fixed.0x00000001.jsonl');
  const { code, err } = await run(['replay', history, '--config', 'generated.config.ts'], folder);
  expect([code, err]).toEqual([1, expect.stringContaining('no stored steps, so new ones are drawn')]);
});

it('a run under load that 1fec833c stored is reported, and its pass is still one', async () => {
  const stored = restoreRun('1fec833c-load', folder);
  expect(await run(['report', stored], folder)).toMatchObject({ code: 0, err: '' });
  expect(await run(['check', join(stored, 'sound-pause.pause.fixed.0x00000001.jsonl')], folder)).toMatchObject({
    code: 0,
  });
});

it('a store fails again on a disk that 5dab48c2 kept', async () => {
  await provideImages(['node:lts-slim'], () => {});
  const history = join(restoreRun('5dab48c2-disk', folder), 'store-crash-states.crash-states.fixed.jsonl');
  for (const command of ['check', 'replay']) {
    const { code, out, err } = await run([command, history, '--config', 'store.config.ts', '--json'], folder);
    expect(code, err).toBe(1);
    expect(out).toContain('power/write:journal.txt');
  }
});

/** Their text depends on the machine, the time or the course of a run. */
const varying = ['hash', 'version', 'pitchpole', 'node', 'values', 'config', 'folder', 'log of n0'];

/**
 * One line for each field, such as `.findings[lock/double-grant].outcome = PASS`. Names and booleans keep their value.
 * Sentences, paths and numbers may change, so they keep only their type.
 */
function factsOf(value: unknown, path = '', key = ''): string[] {
  if (Array.isArray(value))
    return [`${path}: array`, ...value.flatMap((item) => factsOf(item, `${path}[${nameOf(item)}]`, key))];
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, item]) => factsOf(item, `${path}.${name}`, name));
  const isName =
    typeof value === 'string' && (key === 'point' || /^[a-z][\w./-]*$/i.test(value)) && !varying.includes(key);
  const shown = /^(file|traceFile)$/.test(key) ? withoutLabel(String(value)) : value;
  return [`${path}: ${typeof value}`, ...(isName || typeof value === 'boolean' ? [`${path} = ${shown}`] : [])];
}

/** Identifies an element of a list, so that the order may change. */
function nameOf(item: unknown): string {
  const { pattern, test, name, checker, id, point, findings } = Object(item);
  // The ID of a stored run is its time.
  return findings === undefined ? String(pattern?.id ?? test?.name ?? name ?? checker ?? id ?? point ?? '') : '';
}
