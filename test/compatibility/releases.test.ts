/**
 * What earlier releases stored opens. Each `<commit>-run.json.gz` holds the files of a run that a build of that commit stored.
 * Never edit them. `searches/` has the stored searches.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { comparedWithNights } from '../../controller/results/nights.ts';
import { currentRelease } from '../../harness/core/model/release.ts';
import { readSuite } from '../../harness/histories/store.ts';
import { readRecord, restoreRun } from './records.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-releases-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const releases = [
  '34a9c90',
  'e7ee2eb',
  '1f1cbc9',
  'df2d2cfd',
  '7f2163ce',
  'bd3bd5ce',
  '5dab48c2',
  '902ee51c',
  '1fec833c',
];

describe.each(releases)('a run that %s stored', (commit) => {
  const run = restoreRun(commit, folder);
  const history = (variant: string): string => join(run, `lock-double-grant.no-fencing.${variant}.jsonl`);

  it('can be reported', async () => {
    expect(await runCli(folder, ['report', run])).toMatchObject({ code: 0, err: '' });
    expect(readFileSync(join(run, 'lock-double-grant.html'), 'utf8')).toContain('no-fencing');
    expect(existsSync(join(run, 'index.html'))).toBe(true);
  });

  it.each([
    ['flawed', 1],
    ['shrunk', 1],
    ['fixed', 0],
  ])('keeps the verdict of its %s history', async (variant, code) => {
    expect(await runCli(folder, ['check', history(variant)])).toMatchObject({ code });
  });

  it('can be replayed, which says that it is of another release', async () => {
    const { out, err } = await runCli(folder, ['replay', history('flawed'), '--json']);
    expect(err).toContain('An earlier release of pitchpole stored this run');
    expect(JSON.parse(out)).toMatchObject({ valid: 'invalid' });
  });
});

it.each(['fixed', 'flawed'])('the replay of a %s run of another release never passes', async (variant) => {
  const stored = readFileSync(join(restoreRun('1fec833c', folder), 'lock-double-grant.no-fencing.fixed.jsonl'), 'utf8');
  const file = join(folder, `${variant}.jsonl`);
  writeFileSync(file, stored.replace('"twin":"fixed"', `"release":"0.99.0","twin":"${variant}"`));
  const { code, err } = await runCli(folder, ['replay', file]);
  expect(err).toMatch(/pitchpole 0\.99\.0 stored this run.*up to 20 more seeds/s);
  expect(code).toBe(2);
});

it('a history names the version of the package', () => {
  expect(currentRelease).toBe(readRecord<{ version: string }>('../../package.json').version);
});

it('a night that bd3bd5ce stored is compared, and is the same night as its result', () => {
  const nights = mkdtempSync(join(folder, 'nights-'));
  for (const [name, text] of Object.entries(readRecord<Record<string, string>>('bd3bd5ce-nights.json.gz')))
    writeFileSync(join(nights, name), text);
  const suite = readSuite(restoreRun('bd3bd5ce', nights), 'findings');
  const { changes } = comparedWithNights({ ...suite, milliseconds: 1 }, nights, expect.unreachable);
  expect(changes?.nights).toEqual([suite.id]);
  expect(changes?.failures).toMatchObject([{ change: 'still-failing' }, { change: 'still-failing' }]);
});
