import { expect, test } from 'vitest';
import { createStore } from '../../harness/histories/store.ts';
import { patterns } from '../../targets/catalogue/notebook.fixture.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { mergeShards } from './merge.ts';
import type { SuiteOptions } from './options.ts';
import { createShares } from './shard.ts';
import { folder, named, suite } from './suite.fixture.ts';

const ranBuggy = ({ buggy }: TestResult): boolean => (buggy?.tried ?? 0) > 0;

/** The findings without times and paths. */
const comparable = (suite: SuiteResult): unknown => {
  const plain = ({ findings, coverage }: Pick<SuiteResult, 'findings' | 'coverage'>): unknown => ({
    findings: findings.map((finding: Finding) => ({
      pattern: finding.pattern.id,
      outcome: finding.outcome,
      skipped: finding.skipped,
      tests: finding.tests.map(({ evidence: _, test: { name }, buggy, shown, shrunk, ...rest }) => ({
        ...rest,
        name,
        buggy: [buggy?.tried, runOf(buggy?.shown)],
        shown: runOf(shown),
        shrunk: shrunk === undefined ? undefined : { ...shrunk, run: runOf(shrunk.run) },
      })),
    })),
    coverage,
  });
  return JSON.parse(JSON.stringify(plain(suite)));
};
const runOf = (run: RunResult | undefined): unknown =>
  run && { seed: run.seed, hash: run.hash, valid: run.valid, anomalies: run.anomalies, file: run.file };

/** Runs each shard and passes its result through a file. */
async function shardsOf(of: number, change: Partial<SuiteOptions> = {}): Promise<SuiteResult[]> {
  const shards: SuiteResult[] = [];
  for (let index = 1; index <= of; index++) {
    const store = createStore(folder, `part-${index}`);
    store.saveResult(await suite([...patterns], { store, shard: { index, of }, ...change }));
    shards.push(readSuite(store.folder, 'findings'));
  }
  return shards;
}

/** A quick suite that still has every status. */
const short: Partial<SuiteOptions> = { seeds: 10, tries: 4, overrides: { duration: 1.5e9 } };

test('a suite in eight shards merges into the findings of the whole suite with the same seed, and runs no seed twice', async () => {
  const whole = await suite([...patterns], short);
  const shards = await shardsOf(8, short);
  const merged = mergeShards(shards.toReversed(), { id: 'merged' });
  expect(comparable(merged)).toEqual(comparable(whole));
  expect(new Set(merged.findings.map(({ tests: [first] }) => first?.failure ?? first?.outcome)).size).toBe(6);
  expect(merged).toMatchObject({ id: 'merged', interrupted: false, baseSeed: whole.baseSeed, asked: whole.asked });
  expect([merged.shard, merged.missing]).toEqual([undefined, undefined]);

  for (const { title } of patterns.filter((pattern) => pattern !== named('crashed'))) {
    const flaws = shards.flatMap(({ findings }) =>
      findings.filter(({ pattern }) => pattern.title === title).flatMap((finding) => finding.tests),
    );
    expect(flaws.reduce((sum, { evidence }) => sum + (evidence?.verified.tried ?? 0), 0)).toBe(10);
    expect(flaws.filter(ranBuggy)).toHaveLength(1);
  }
});

test('a missing shard is named, and its tests are inconclusive', async () => {
  const [first, second, third] = await shardsOf(3, short);
  const unfinished = new Map([[3, 'shard 3/3 did not end']]);
  const merged = mergeShards([first, second] as SuiteResult[], { id: 'm', unfinished });
  expect(merged.missing).toEqual(['shard 3/3 did not end']);
  const flaws = merged.findings.flatMap((finding) => finding.tests);
  expect(flaws).toHaveLength(patterns.length);
  const searchedByThird = (third as SuiteResult).findings.filter(({ tests }) => tests.some(ranBuggy));
  expect(searchedByThird.length).toBeGreaterThan(0);
  for (const { pattern } of searchedByThird.filter(({ outcome }) => outcome === 'PASS')) {
    expect([pattern.id, merged.findings.find((finding) => finding.pattern.id === pattern.id)?.outcome]).toEqual([
      pattern.id,
      'INCONCLUSIVE',
    ]);
  }
  const reproduced = merged.findings.find(({ pattern }) => pattern.title === 'reproduced')?.tests[0];
  expect(reproduced?.because).toBe('not all seeds were tried: shard 3/3 did not end');
});

test('shards of different suites are refused with the difference', async () => {
  const [first, second] = (await shardsOf(2, { ...short, seeds: 1, tries: 1 })) as [SuiteResult, SuiteResult];
  const merge = (other: SuiteResult) => mergeShards([first, other], { id: 'm' });
  expect(() => merge({ ...second, baseSeed: 1 })).toThrow('they differ in their base seed');
  expect(() => merge({ ...second, seeds: 9 })).toThrow('they differ in their number of seeds');
  expect(() => merge({ ...second, findings: second.findings.slice(1) })).toThrow('they differ in their patterns');
  const { shard: _, ...whole } = second;
  expect(() => merge(whole)).toThrow('is not a shard');
});

test('seeds that depend on each other stay on one shard', () => {
  const shares = [1, 2, 3].map((index) => createShares({ index, of: 3 }, true));
  expect([0, 1].map(() => shares.map((share) => share(10).to))).toEqual([
    [10, 0, 0],
    [0, 10, 0],
  ]);
});

test('lists the image of each shard if they differ', async () => {
  const shards = [];
  for (const index of [1, 2]) {
    const environment = { host: `host ${index}`, 'image db': 'same', 'image api': `id ${index}` };
    shards.push(await suite([], { shard: { index, of: 2 }, environment }));
  }
  expect(mergeShards(shards, { id: 'merged' }).environment).toEqual({
    host: 'host 1',
    'image db': 'same',
    'image api': 'shard 1: id 1; shard 2: id 2',
  });
});

test('a failure is known only if it is known in every shard that failed', async () => {
  const shards: SuiteResult[] = [];
  for (const index of [1, 2]) shards.push(await suite([named('reproduced')], { ...short, shard: { index, of: 2 } }));
  const accepted = { until: '2999-01-01' };
  const [passed, failed, known] = [{ outcome: 'PASS' }, { outcome: 'FAIL' }, { outcome: 'FAIL', accepted }] as const;
  const acceptanceOf = (parts: readonly SuiteResult[], changes: readonly Partial<Finding>[]) => {
    const changed = parts.map((part, index) => ({
      ...part,
      findings: part.findings.map((finding) => ({ ...finding, ...changes[index] })),
    }));
    return mergeShards(changed, { id: 'merged' }).findings[0]?.accepted;
  };
  expect(acceptanceOf(shards, [known, failed])).toBeUndefined();
  expect(acceptanceOf(shards, [passed, known])).toEqual(accepted);
});

test('a shard that was killed after a failure has stored it, and counts as unfinished', async () => {
  const [first, second] = (await shardsOf(2, short)) as [SuiteResult, SuiteResult];
  const checkpoints: SuiteResult[] = [];
  await suite([...patterns], { ...short, shard: { index: 1, of: 2 }, checkpoint: (soFar) => checkpoints.push(soFar) });
  const [killed = first] = checkpoints;
  const failedIn = ({ findings }: SuiteResult) =>
    findings.filter(({ outcome }) => outcome === 'FAIL').map(({ pattern }) => pattern.id);
  const merged = mergeShards([killed, second], { id: 'merged' });
  expect(failedIn(killed)).toHaveLength(1);
  expect(failedIn(merged)).toEqual(expect.arrayContaining(failedIn(killed)));
  expect(merged).toMatchObject({ interrupted: false, missing: ['shard 1/2 did not finish'] });
});
