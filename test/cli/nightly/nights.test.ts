/** What the reports say about a suite beside earlier nights. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCli } from '#cli/testing/run-cli';
import { tinyConfig } from '#cli/testing/tiny-config';
import { comparedWithNights } from '#controller/results/nights';
import { fixtureSuite } from '#reports/fixtures';
import { readSuite } from '#targets/catalogue/read-suite';
import { restoreRun } from '../../compatibility/records.ts';
import { root } from '../../testing/program.ts';
import { type Morning, onGithub, onGitlab, type Variables } from './pipeline.ts';

let scratch = '';
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), 'pitchpole-nights-'));
});
afterEach(() => rmSync(scratch, { recursive: true, force: true }));

/** `twice/none` also failed in the stored run of an earlier release. One seed in 20 has the rare failure and the slow failover. */
const configOf = (night: number): string => `
import { limit } from '${root}workloads/contracts/parts/limits.ts';
${tinyConfig().replace(/export default.*/, '')}
const isRare = ({ header }) => header.seed % 20 === 7;
const fails = (name, when) => ({ name, check(history) {
  const anomalies = when(history) ? [{ name, because: 'It went wrong.', operations: [] }] : [];
  return { checker: name, valid: when(history) ? 'invalid' : 'valid', anomalies, summary: name };
} });
const checkers = {
  none: fails('duplicate-effect', () => true),
  repaired: fails('lost-write', () => ${night < 5}),
  rare: fails('split-brain', (history) => ${night % 2 === 0} && isRare(history)),
  fresh: fails('stale-read', () => ${night === 5}),
  failover: limit({ promise: 'failoverWithin', unit: 'time', measure: (history) => [{ value: ${night === 5} && isRare(history) ? 3e9 : 1e9, seen: 'it failed over' }] }),
};
const own = Object.entries(checkers).map(([name, checker]) => ({
  id: 'twice/' + name, title: name, worlds: ['sim'], flaws: [], controls: [{ name, about: name, scenario: { ...scenario, checkers: [checker] } }],
}));
export default { targets: [{ ...mine, name: 'twice', patterns: own }], builtIn: false, workers: 0 };
`;

function checkOut(night: number): string {
  const folder = mkdtempSync(join(scratch, 'job-'));
  writeFileSync(join(folder, 'pitchpole.config.ts'), configOf(night));
  return folder;
}

/** Runs only pitchpole's part of a command. `jobs.release.test.ts` runs all of it in a shell. */
async function inProcess(command: string, folder: string, variables: Variables) {
  const [, words] = command.split('pitchpole ');
  if (words === undefined) return { code: 0, out: '' };
  const expanded = words.replace('$CI_NODE_INDEX', variables.CI_NODE_INDEX ?? '').replace('shard-*', 'shard-1 shard-2');
  return runCli(folder, expanded.split(' '), variables);
}

test.each([
  ['GitHub', onGithub, ['step.md', 'report/index.html']],
  ['GitLab', onGitlab, ['report/index.html']],
])("the guide's job for %s names what changed in five nights", async (_, execute, files) => {
  restoreRun('1f1cbc9', scratch);
  const caches = new Map([['nights-main', join(scratch, 'runs')]]);
  const mornings: Morning[] = [];
  for (const night of [1, 2, 3, 4, 5])
    mornings.push(await execute({ caches, night, shards: 2, checkOut: () => checkOut(night), execute: inProcess }));
  const marks = mornings.map(({ folder }) =>
    readSuite(join(folder, 'report'), 'findings').changes?.failures.map(({ test, change }) => `${test} ${change}`),
  );
  const steady = ['none still-failing', 'repaired still-failing'];
  expect(marks).toEqual([
    ['repaired new', 'none still-failing'],
    ['rare new', ...steady],
    ['rare intermittent', ...steady],
    ['rare intermittent', ...steady],
    ['fresh new', 'rare intermittent', 'none still-failing', 'repaired fixed'],
  ]);
  expect(mornings[3]?.out).toMatch(/an earlier failure is back.*back again/s);
  const { folder, code, out } = mornings.at(-1) as Morning;
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  expect([code, out]).toEqual([1, expect.stringMatching(/✕ twice +FAIL +3 of 5 patterns passed/)]);
  for (const report of [out, ...files.map(read)]) {
    const words = report.replace(/(<[^<>]*>|[|:✓✕–\s])+/g, ' ');
    expect(words).toContain('new twice/fresh stale-read');
    expect(words).toContain('intermittent twice/rare split-brain');
    expect(words).toContain('still failing twice/none duplicate-effect');
    expect(words).toContain('fixed twice/repaired lost-write');
    expect(words).toMatch(/failoverWithin slower 3[.0]* s, was 1[.0]* s/);
  }
  expect(/data-words="(\S+)/.exec(read('report/index.html'))?.[1]).toBe('twice/fresh');
});

test.each(['e7ee2eb', '34a9c90', '1f1cbc9', 'df2d2cfd'])('a run that %s stored can be a night', (commit) => {
  const suite = readSuite(restoreRun(commit, scratch), 'findings');
  const { changes } = comparedWithNights({ ...suite, milliseconds: 1 }, scratch, expect.unreachable);
  expect(changes?.nights).toEqual([suite.id]);
  expect(changes?.failures.filter(({ change }) => change !== 'still-failing')).toEqual([]);
});

test('a race is fixed without its point only if its step was tested, and nothing was left out', () => {
  const suite = readSuite(restoreRun('df2d2cfd', scratch), 'findings');
  const changeAfter = (isTried: boolean, partial = false): string | undefined => {
    const runs = suite.findings
      .flatMap(({ tests }) => tests.flatMap(({ sweep }) => sweep?.runs ?? []))
      .map((run) => ({ ...run, valid: 'valid' as const }));
    const points = suite.findings
      .flatMap(({ tests }) => tests.flatMap(({ sweep }) => sweep?.points ?? []))
      .filter(({ outcome, action }) => outcome !== 'FAIL' && (isTried || action !== 'buy.pay'))
      .map((point) => ({ ...point, outcome: 'PASS' as const }));
    const sweep = { partial, points, runs, account: [], notes: [], details: {} };
    const findings = suite.findings.map((finding) => ({
      ...finding,
      tests: finding.tests.map(({ failure: _, ...result }) => ({ ...result, outcome: 'PASS' as const, sweep })),
    }));
    const { changes } = comparedWithNights({ ...suite, findings }, scratch, () => {});
    return changes?.failures.find(({ finding }) => finding === 'race/buy.pay')?.change;
  };
  expect(changeAfter(false)).toBe('not-retested');
  expect(changeAfter(true, true)).toBe('not-retested');
  expect(changeAfter(true)).toBe('fixed');
});

test('30 nights are kept, and nothing else is deleted or compared', () => {
  const warnings = new Set<string>();
  const add = (milliseconds: number) =>
    comparedWithNights({ ...fixtureSuite(), milliseconds }, scratch, (text) => warnings.add(text));
  add(0);
  expect(add(0).changes?.nights, 'the same night again').toEqual([]);
  cpSync(join(scratch, readdirSync(scratch)[0] ?? ''), join(scratch, 'copy.night.json'));
  mkdirSync(join(scratch, 'other'));
  for (const name of ['cut.night.json', 'notes.txt', 'other/result.json']) writeFileSync(join(scratch, name), '{');
  for (let night = 1; night < 33; night++) add(night);
  expect(add(33).changes?.nights).toHaveLength(30);
  expect(readdirSync(scratch).sort().slice(30)).toEqual(['copy.night.json', 'cut.night.json', 'notes.txt', 'other']);
  expect([...warnings].filter((text) => text.includes('is not compared'))).toHaveLength(2);
});

const cli = (words: string) => runCli(scratch, words.split(' '));
const configure = (night: number): void => writeFileSync(join(scratch, 'pitchpole.config.ts'), configOf(night));

test.each(['--nights n --shard 1/2', '--nights pitchpole.config.ts', '--nights r/n --results r'])(
  '%s is refused',
  async (flags) => {
    configure(1);
    expect(await cli(`run --seed 1 ${flags}`)).toMatchObject({ code: 64, err: expect.stringContaining('--nights') });
  },
);

test('a replay is neither the last run nor a night', async () => {
  configure(1);
  await cli('run --seed 1 --seeds 1');
  expect((await cli('replay twice/fresh --seed 1')).code).toBe(0);
  const { findings, changes } = JSON.parse((await cli('run --last-failed --json')).out);
  expect([findings.length, changes.nights.length]).toEqual([2, 1]);
});

test('a damaged shard counts as missing, and a lost history costs no verdict', async () => {
  configure(1);
  for (const index of [1, 2]) await cli(`run --seed 1 --seeds 2 --shard ${index}/2 --results shards/${index}`);
  writeFileSync(join(scratch, 'shards/2/result.json'), '{');
  rmSync(join(scratch, 'shards/1/twice-none.none.run.jsonl'));
  expect(await cli('merge shards')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/shard 2\/2 is missing\n2 FAIL, 3 INCONCLUSIVE/),
  });
});

test('`merge` leaves out a file that the glob for the shards matches', async () => {
  configure(1);
  await cli('run twice/fresh --seed 1 --seeds 1 --shard 1/1 --results shard-1');
  writeFileSync(join(scratch, 'shard-map.json'), '{}');
  expect(await cli('merge shard-1 shard-map.json')).toMatchObject({
    code: 0,
    err: expect.stringContaining('shard-map.json'),
  });
  expect((await cli('merge shard-map.json')).code).toBe(64);
});

test('--show-config prints a fault plan', async () => {
  expect((await cli('run --show-config --fault-plan {"nemesis":"kill","lasts":"1s"}')).out).toContain(
    '"nemesis":"kill"',
  );
});

test.each([
  ['the checker is removed', '[checker]', '[checkers.rare]'],
  ['the load is changed', '...scenario, checkers', '...scenario, rate: scenario.rate + 1, checkers'],
])('a failure is not retested if %s', async (_, from, to) => {
  configure(1);
  await cli('run twice/repaired --seed 1 --seeds 2 --nights n');
  writeFileSync(join(scratch, 'easier.ts'), configOf(5).replace(from, to));
  expect(await cli('run twice/repaired --seed 1 --seeds 2 --nights n --config easier.ts')).toMatchObject({
    code: 0,
    out: expect.stringContaining('not retested'),
  });
});

test.each([
  ['on its own', '!isRare(history)', 11],
  ['beside the known one', 'true', 12],
])('the anomaly that is not accepted is shown and replayed if a late seed has it %s', async (_, when, count) => {
  const config = configOf(2)
    .replace(
      '[checker]',
      `[fails('lost-write', (history) => ${when}), { ...checker, check: (history) => JSON.parse(JSON.stringify(checker.check(history)).replace('It went wrong', 'Two leaders')) }]`,
    )
    .replace(
      'builtIn',
      "knownFailures: [{ pattern: 'twice/rare', anomaly: 'lost-write', until: '2999-01-01' }], builtIn",
    );
  writeFileSync(join(scratch, 'pitchpole.config.ts'), config);
  const run = 'run twice/rare --seed 1 --seeds 12';
  for (const index of [1, 2]) await cli(`${run} --shard ${index}/2 --results shards/${index}`);
  for (const command of [run, 'merge shards']) {
    const { code, out } = await cli(`${command} --results r --reporter junit --reporter github --reporter html`);
    expect([code, out]).toEqual([1, expect.stringContaining('split-brain on 1 of 12 seeds')]);
    expect(out).toContain(`lost-write on ${count} of 12 seeds`);
    for (const file of ['junit.xml', 'summary.md', 'index.html'])
      expect(readFileSync(join(scratch, 'r', file), 'utf8')).toMatch(/Two leaders.*split-brain.*0x00000007/s);
  }
});
