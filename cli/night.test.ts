/** Features for unattended suites: sharding, merging, re-running failures and known failures. */

import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { pipelineOf, shardOf } from '../controller/options/ci-options.ts';
import { readSuite } from '../targets/catalogue/read-suite.ts';
import { runCli } from './testing/run-cli.ts';
import { forgetfulConfig, tinyConfig } from './testing/tiny-config.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-night-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const writeConfig = (more?: string): void => writeFileSync(join(folder, 'pitchpole.config.ts'), tinyConfig(more));
const outcomes = (run: string) =>
  readSuite(join(folder, run), 'findings').findings.map(({ pattern, outcome }) => `${pattern.id} ${outcome}`);

test('three shards merge into the whole suite, and a missing shard is reported', async () => {
  writeConfig();
  expect((await runCli(folder, ['run', '--results', 'whole'])).code).toBe(1);
  for (const part of ['1/3', '2/3', '3/3']) {
    await runCli(folder, ['run', '--shard', part, '--results', `parts/shard-${part[0]}`]);
  }
  const merged = await runCli(folder, ['merge', 'parts', '--results', 'merged']);
  expect(merged).toMatchObject({ code: 1, err: '' });
  expect(outcomes('merged')).toEqual(outcomes('whole'));
  expect(readdirSync(join(folder, 'merged')).sort()).toEqual(readdirSync(join(folder, 'whole')).sort());

  mkdirSync(join(folder, 'left'));
  for (const part of ['shard-1', 'shard-2'])
    cpSync(join(folder, 'parts', part), join(folder, 'left', part), { recursive: true });
  const lacking = await runCli(folder, ['merge', 'left']);
  expect(lacking.out).toContain('shard 3/3 is missing');
  expect(lacking.code).not.toBe(0);
  expect((await runCli(folder, ['merge', 'whole'])).err).toContain('is not a shard');
});

test('--last-failed re-runs only the failures', async () => {
  writeConfig();
  await runCli(folder, ['run', '--seed', '9', '--seeds', '2']);
  const { out } = await runCli(folder, ['run', '--last-failed', '--json']);
  const again = JSON.parse(out) as { baseSeed: number; seeds: number; findings: { pattern: { id: string } }[] };
  expect(again.findings.map(({ pattern }) => pattern.id)).toEqual(['mine/bad']);
  expect(again.baseSeed).toBe(1);
  await runCli(folder, ['run', 'mine/good', '--results', 'fine']);
  expect((await runCli(folder, ['run', '--last-failed', '--results', 'fine'])).out).toContain('Nothing to re-run');
});

describe('a known failure', () => {
  const known = (until: string, pattern = 'mine/bad') =>
    writeConfig(`knownFailures: [{ pattern: '${pattern}', until: '${until}', because: 'ticket 7' }]`);

  test('is tolerated until its date, and reported', async () => {
    const entry = "knownFailures: [{ pattern: 'broken/p0', until: '2999-12-31', because: 'ticket 7' }]";
    writeFileSync(join(folder, 'violation.config.ts'), forgetfulConfig.replace('builtIn:', `${entry}, builtIn:`));
    const words = ['run', 'broken', 'a/p0', '--config', 'violation.config.ts'];
    const { code, out } = await runCli(folder, [
      ...words,
      '--reporter',
      'list',
      '--reporter',
      'junit',
      '--results',
      'r',
    ]);
    expect([code, out]).toEqual([0, expect.stringContaining('accepted until 2999-12-31: ticket 7')]);
    expect(out).toContain('1 KNOWN, 1 PASS');
    expect(out).not.toMatch(/FAIL|✕/);
    expect(readFileSync(join(folder, 'r/junit.xml'), 'utf8')).toContain('failures="0"');
  });

  test('must be a violation', async () => {
    known('2999-12-31');
    expect((await runCli(folder, ['run'])).code).toBe(1);
  });

  test.each([
    ['fails again after its date', '2020-01-31', 'mine/bad', 1, 'which has passed'],
    ['causes a reminder once it is fixed', '2999-12-31', 'mine/good', 1, 'remove it from `knownFailures`'],
    ['needs a valid date', 'soon', 'mine/bad', 64, 'Use a date'],
    ['needs a pattern', '2999-12-31', 'mine/bda', 64, 'unknown pattern'],
  ])('%s', async (_, until, pattern, code, message) => {
    known(until, pattern);
    expect(await runCli(folder, ['run'])).toMatchObject({ code, err: expect.stringContaining(message) });
  });
});

test('--image and --against are refused for a target without an image', async () => {
  writeConfig();
  for (const flag of ['--image', '--against']) expect((await runCli(folder, ['run', flag, 'x'])).code).toBe(64);
});

test('flags for suites are refused for Maelstrom programs', async () => {
  const words = ['run', '-w', 'process', '--workload', 'echo', '--bin', 'true'];
  for (const more of [['--shard', '1/2'], ['--last-failed'], ['--repeat', '2']]) {
    expect(await runCli(folder, [...words, ...more])).toMatchObject({
      code: 64,
      err: expect.stringContaining('is for patterns'),
    });
  }
});

test('--results does not empty a folder that has other files', async () => {
  writeConfig();
  mkdirSync(join(folder, 'src'));
  writeFileSync(join(folder, 'src/main.c'), '');
  expect((await runCli(folder, ['run', '--results', 'src'])).code).toBe(64);
  expect(existsSync(join(folder, 'src/main.c'))).toBe(true);
});

test('on GitHub Actions, failures are annotated and listed in the job summary', async () => {
  writeConfig();
  const summary = join(folder, 'step.md');
  const github = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary, GITHUB_WORKSPACE: folder };
  const { err } = await runCli(folder, ['run'], github);
  // The path is relative, because the user's clone is in a different place.
  const replay = 'npx pitchpole replay mine/bad --config pitchpole.config.ts ';
  expect(err).toMatch(/^::error title=mine\/bad FAIL \(not reproduced\)::/m);
  expect(err).toContain(`%0A${replay}`);
  expect(readFileSync(summary, 'utf8')).toMatch(/### ✕ mine\/bad[\s\S]*```sh\nnpx/);
  expect(readFileSync(summary, 'utf8')).toContain(replay);
});

describe('--shard auto', () => {
  const auto = { index: 'auto', of: 'auto' } as const;
  test.each([
    ['GitLab', { CI_NODE_INDEX: '3', CI_NODE_TOTAL: '8', CI_PIPELINE_ID: '77' }, auto, '77'],
    [
      'an indexed job',
      { JOB_COMPLETION_INDEX: '2', HOSTNAME: 'nightly-29-2' },
      { index: 'auto', of: 8 } as const,
      'nightly-29',
    ],
  ])('reads the shard and the pipeline from %s', (_, variables, asked, pipeline) => {
    expect(shardOf(asked, variables)).toEqual({ index: 3, of: 8 });
    expect(pipelineOf(variables)).toBe(pipeline);
  });

  test('is refused outside CI, as is a shard beyond the total', async () => {
    writeConfig();
    expect(() => shardOf(auto, {})).toThrow('Cannot determine the shard');
    expect((await runCli(folder, ['run', '--shard', '9/8'])).code).toBe(64);
  });
});
