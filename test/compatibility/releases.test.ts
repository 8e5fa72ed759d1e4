/**
 * What earlier releases stored opens. Each `<commit>-run.json.gz` holds the files of a run that a build of that commit stored.
 * Never edit them. `searches/` has the stored searches.
 */

import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { comparedWithNights } from '../../controller/results/nights.ts';
import { currentRelease } from '../../harness/core/model/release.ts';
import { createRunServer } from '../../reports/server/server.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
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

  it('has no history that passed and now fails', async () => {
    const passed = readdirSync(run).filter((name) => /^lock-.*\.fixed\.jsonl$/.test(name));
    // The lock of that release forgot a lease in a power cut, which its checker did not forbid yet.
    const sound = passed.filter((name) => commit !== 'e7ee2eb' || !name.includes('opens-again'));
    expect(await runCli(run, ['check', ...sound])).toMatchObject({ code: 0 });
  });

  it('has its tests under the names of today', () => {
    const { tests } = readSuite(run).findings.find(({ pattern }) => pattern.id === 'lock/double-grant') ?? {};
    expect(tests?.find(({ test }) => test.name === 'no-fencing')).toMatchObject({
      outcome: 'PASS',
      shown: { valid: 'valid', history: { header: { pitchpole: 2, test: 'no-fencing' } } },
      buggy: { shown: { valid: 'invalid', history: { header: { label: 'buggy' } } } },
    });
    expect(tests?.map(({ test }) => test.name)).toContain('all-faults');
  });

  it('can be converted, and keeps its verdict', async () => {
    const converted = join(folder, `${commit}.jsonl`);
    expect(await runCli(folder, ['convert', history('flawed'), '--to', 'jsonl', '-o', converted])).toMatchObject({
      code: 0,
    });
    expect(readFileSync(converted, 'utf8')).toMatch(/^\{"t":"header","pitchpole":2,/);
    expect(await runCli(folder, ['check', converted])).toMatchObject({ code: 1 });
  });

  it('is served', async () => {
    const server = createRunServer({
      root: dirname(run),
      others: () => [],
      readSuite: (one) => readSuite(one, 'findings'),
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const page = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    expect(await page.text()).toContain(`${commit}/`);
  });

  it('is compared as an earlier night', () => {
    const nights = mkdtempSync(join(folder, 'nights-'));
    const stored = readSuite(run, 'findings');
    comparedWithNights(stored, nights, () => {});
    const { changes } = comparedWithNights(
      { ...stored, id: '2999-01-01-000000-00000001', milliseconds: 1 },
      nights,
      expect.unreachable,
    );
    expect(changes?.nights).toContain(stored.id);
    expect(changes?.failures.filter(({ change }) => change !== 'still-failing')).toEqual([]);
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

it('a test that was renamed since the first release is known to `check`', async () => {
  const history = join(restoreRun('34a9c90', folder), 'lock-double-grant.weather.fixed.jsonl');
  expect(await runCli(folder, ['check', history])).toMatchObject({ code: 0, err: '' });
});

it('a history that an earlier release has omitted is named as missing', async () => {
  const run = restoreRun('1fec833c', mkdtempSync(join(folder, 'omitted-')));
  const name = 'lock-double-grant.no-fencing.fixed.jsonl';
  const header = readFileSync(join(run, name), 'utf8').split('\n')[0];
  rmSync(join(run, name));
  writeFileSync(join(run, `${name}.omitted`), JSON.stringify({ omitted: '', version: '0.12.0', hash: '0', header }));
  const result = readFileSync(join(run, 'result.json'), 'utf8');
  writeFileSync(
    join(run, 'result.json'),
    result.replace(new RegExp(`"file": ?"${name}"`), `"omittedFile":"${name}.omitted"`),
  );
  const missing = expect.stringMatching(/no-fencing\.fixed\.jsonl.*a history that pitchpole 0\.12\.0 omitted/);
  expect(await runCli(folder, ['check', join(run, name)])).toMatchObject({ code: 64, out: missing });
  expect(await runCli(folder, ['report', run])).toMatchObject({ code: 0, err: missing });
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
