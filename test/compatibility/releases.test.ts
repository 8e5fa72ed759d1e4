/**
 * What earlier releases offered keeps working, and what they stored opens. Each `<commit>.json` was recorded from a build of that commit,
 * and each `<commit>-run.json.gz` holds the files of a run that it stored. Never edit them. From `1f1cbc9` on, the first has only
 * what that commit added. `types-*.ts` cover the types, `output.release.test.ts` the JSON and the config of a service,
 * and `searches/` the stored searches.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import * as elle from 'pitchpole/elle-ts';
import * as porcupine from 'pitchpole/porcupine-ts';
import * as workers from 'pitchpole/porcupine-ts/workers';
import { afterAll, describe, expect, it, vi } from 'vitest';
import * as generators from '../../api/generators.ts';
import * as root from '../../api/index.ts';
import * as sim from '../../api/sim.ts';
import * as inTest from '../../api/test.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { loadConfig } from '../../controller/options/config.ts';
import { resolveSettings, variableOf } from '../../controller/options/options.ts';
import { comparedWithNights } from '../../controller/results/nights.ts';
import { currentRelease } from '../../harness/core/model/release.ts';
import { readSuite } from '../../harness/histories/store.ts';
import { targets } from '../../targets/catalogue.ts';
import { readRecord, restoreRun } from './records.ts';

type Lists = Readonly<Record<string, readonly string[]>>;

interface Release {
  /** Exported values, by module. */
  readonly values: Lists;
  /** The keys of `checkers`, `nemeses` and similar exports. */
  readonly members: Lists;
  /** By command. */
  readonly flags: Lists;
  readonly settings: readonly string[];
  /** Flaws, by pattern. */
  readonly patterns: Lists;
}

const modules: Readonly<Record<string, object>> = {
  pitchpole: root,
  'pitchpole/generators': generators,
  'pitchpole/sim': sim,
  'pitchpole/test': inTest,
  'pitchpole/porcupine-ts': porcupine,
  'pitchpole/porcupine-ts/workers': workers,
  'pitchpole/elle-ts': elle,
};

/** A valid value for each setting. The compiler checks that `Config` accepts all of them. */
const samples: Readonly<Record<string, unknown>> = {
  world: 'docker',
  grep: 'lock',
  seed: '0x5eed',
  seeds: 2,
  duration: '3s',
  rate: 10,
  concurrency: 2,
  nodes: 3,
  workload: 'register',
  nemesis: 'kill',
  faultPlan: 'hurricane',
  weather: 'calm',
  guided: true,
  breed: true,
  stopEarly: true,
  bin: './node',
  consistency: 'serializable',
  availability: 'total',
  expect: 'median<400ms',
  latency: 100,
  latencyDist: 'uniform',
  topology: 'line',
  nemesisInterval: 5,
  keyCount: 4,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
  logStderr: true,
  shard: '1/2',
  lastFailed: true,
  repeat: 2,
  image: 'store:2',
  against: 'store:1',
  sabotage: true,
  results: 'report',
  variant: 'fixed',
  workers: 1,
  bail: true,
  reporter: 'junit',
  out: 'runs',
  json: true,
  failOn: 'unknown',
  keepCluster: true,
  set: 'version=6.2.0',
  systemConfig: 'redis.conf',
  offline: true,
  keep: 3,
  histories: 'all',
  verbose: true,
  lowerCommits: 'rewind',
  point: 'order/api/kill-before/db:COMMIT',
  action: 'order',
  points: 10,
  budget: '5m',
  list: true,
  keepGoing: true,
  build: true,
  scenario: 'user-returns',
  nights: 'nights',
  allowSuiteFailure: true,
  search: '10m',
} satisfies root.Config;

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-releases-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the entries of `expected` that `actual` lacks, as `group: name`. */
const missing = (expected: Lists, actual: (group: string) => readonly string[] | undefined): string[] =>
  Object.entries(expected).flatMap(([group, names]) => {
    const present = actual(group);
    if (present === undefined) return [group];
    return names.filter((name) => !present.includes(name)).map((name) => `${group}: ${name}`);
  });

const releases = ['34a9c90', 'e7ee2eb', '1f1cbc9', 'df2d2cfd', '7f2163ce', 'bd3bd5ce', '5dab48c2', '902ee51c'];

describe.each(releases)('release %s', (commit) => {
  const release = readRecord<Release>(`${commit}.json`);

  it('every value is still exported', () => {
    expect(missing(release.values, (name) => Object.keys(modules[name] ?? {}))).toEqual([]);
  });

  it('every checker, nemesis, workload and fault plan builder keeps its name', () => {
    expect(missing(release.members, (name) => Object.keys(Reflect.get(root, name)))).toEqual([]);
  });

  it('every pattern and flaw keeps its name', () => {
    const patterns = Object.values(targets).flatMap((target): readonly root.FailurePattern[] => target.patterns);
    const flawsOf = (id: string) => patterns.find((pattern) => pattern.id === id)?.flaws.map(({ name }) => name);
    expect(missing(release.patterns, flawsOf)).toEqual([]);
  });

  it('every command accepts its flags, with or without a value as before', async () => {
    const parse = vi.spyOn(Command.prototype, 'parseAsync');
    await runCli(folder, ['--version']);
    const program = parse.mock.contexts[0] as Command;
    parse.mockRestore();
    const spellings = ({ short, long, required, optional, variadic }: Option): string[] =>
      [short, long].filter(Boolean).map((flag) => `${flag} ${JSON.stringify({ required, optional, variadic })}`);
    const expected = Object.entries(release.flags).map(([name, all]) => [
      name,
      all.flatMap((flags) => spellings(new Option(flags))),
    ]);
    const flagsOf = (name: string) =>
      program.commands.find((command) => command.name() === name)?.options.flatMap(spellings);
    expect(missing(Object.fromEntries(expected), flagsOf)).toEqual([]);
  });

  it('every setting is read from the config file and from the environment', async () => {
    const file = join(folder, `${commit}.config.mjs`);
    const entries = release.settings.map((key) => [key, samples[key]]);
    const definitions = { targets: [], workloads: [], nemeses: [], builtIn: true, knownFailures: [] };
    writeFileSync(file, `export default ${JSON.stringify({ ...definitions, ...Object.fromEntries(entries) })};`);
    const config: Readonly<Record<string, unknown>> = { ...(await loadConfig(file)) };
    for (const key of release.settings) {
      const fromConfig = resolveSettings({}, {}, { [key]: config[key] });
      const fromEnvironment = resolveSettings({}, { [variableOf(key)]: String(samples[key]) }, {});
      expect(Object.values(fromConfig.origins), key).toContain('config');
      expect(fromEnvironment.settings, key).toEqual(fromConfig.settings);
    }
  });
});

describe.each([...releases, '1fec833c'])('a run that %s stored', (commit) => {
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
