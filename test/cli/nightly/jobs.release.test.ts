/** Runs the shell commands of the CI guide's jobs, in fresh clones of a project that installed pitchpole as the README says. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { readSuite } from '#targets/catalogue/read-suite';
import { freePort } from '../../applications/suites/polls.ts';
import { provideImages } from '../../examples/images.ts';
import { root } from '../../testing/program.ts';
import { type Morning, onGithub, onGitlab, onKubernetes, type Variables } from './pipeline.ts';

const timeout = 900_000;
const scratch = mkdtempSync(join(tmpdir(), 'pitchpole-jobs-'));
const project = join(scratch, 'project');
afterAll(() => rmSync(scratch, { recursive: true }));

/** This test may itself run in a CI job, and under npm. */
const inherited = Object.entries(process.env).filter(([name]) => !/^(GITHUB_|CI_|npm_config_local_prefix)/.test(name));

/** The planted bugs give exit code 1. */
async function shell(command: string, cwd: string, variables: Variables = {}, codes = [0, 1]) {
  const env = {
    ...Object.fromEntries(inherited),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    ...variables,
  };
  const { exitCode, all } = await execa('bash', ['-ec', command], {
    cwd,
    env,
    extendEnv: false,
    all: true,
    reject: false,
  });
  expect(codes, `${command}\n${all}`).toContain(exitCode);
  return { code: Number(exitCode), out: all };
}

const commit = (branch: string) =>
  shell(
    `git add . && git -c user.name=test -c user.email=test@example.com commit -m ${branch} && git branch ${branch}`,
    project,
    {},
    [0],
  );

beforeAll(async () => {
  const clone = join(scratch, 'pitchpole');
  mkdirSync(clone);
  await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', clone], { cwd: root });
  cpSync(join(root, 'test/applications/suites/polls'), project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "name": "polls", "scripts": { "test": "node suite.mjs" } }');
  // As in GitHub's template for Node.js.
  writeFileSync(join(project, '.gitignore'), 'node_modules\n*.tgz\n');
  const [, installation] = /## Install it.*?```sh\n(.*?)```/s.exec(readFileSync(join(root, 'README.md'), 'utf8')) ?? [];
  await shell(`git init\n${installation}`, project, {}, [0]);
  rmSync(clone, { recursive: true });
  await commit('suite');
  cpSync(join(root, 'test/compatibility/project/limiter.mjs'), join(project, 'limiter.mjs'));
  cpSync(join(root, 'test/compatibility/project/contract.config.ts'), join(project, 'pitchpole.config.ts'));
  await commit('contract');
  cpSync(join(root, 'examples/raft'), project, { recursive: true });
  await commit('cluster');
}, timeout);

function cloneOf(branch: string): string {
  const job = mkdtempSync(join(scratch, 'job-'));
  onTestFinished(() => rmSync(job, { recursive: true }), timeout);
  execFileSync('git', ['clone', '--quiet', '--branch', branch, project, 'polls'], { cwd: job });
  return join(job, 'polls');
}

function reportOf({ folder, code, out }: Morning, finding: string) {
  expect([code, out]).toEqual([1, expect.stringContaining(finding)]);
  const report = readSuite(join(folder, 'report'), 'findings');
  expect(report.missing).toBeUndefined();
  return report;
}

// The variables only make the runs short, and plant the bug.
describe.each([
  ['GitHub', onGithub],
  ['GitLab', onGitlab],
  ['Kubernetes', onKubernetes],
])('on %s', (_, runJobs) => {
  test('a cluster is searched', { timeout }, async () => {
    const morning = await runJobs({
      caches: new Map(),
      night: 1,
      shards: 2,
      search: '20s',
      checkOut: () => cloneOf('cluster'),
      execute: (command, folder, variables) =>
        shell(command, folder, { ...variables, PITCHPOLE_GREP: 'generated', PITCHPOLE_SHRINK_FOR: '0' }),
    });
    expect(reportOf(morning, 'stale-read').findings[0]?.tests[0]?.search?.trials).toBeGreaterThan(2);
  });

  test('a contract is tested on 20 seeds', { timeout }, async () => {
    const narrow = { PITCHPOLE_GREP: 'limiter/false-limiting', PITCHPOLE_SCENARIO: 'user-returns' };
    const morning = await runJobs({
      caches: new Map(),
      night: 1,
      shards: 2,
      checkOut: () => cloneOf('contract'),
      execute: (command, folder, variables) => shell(command, folder, { ...variables, ...narrow }),
    });
    expect(reportOf(morning, 'over-admission').findings[0]?.tests).toMatchObject([{ tried: 20 }]);
  });

  test('a suite is tested', { timeout }, async () => {
    await provideImages(['node:lts-slim', 'postgres:15'], () => {});
    const narrow = { PITCHPOLE_GREP: 'races', PITCHPOLE_POINTS: '1', BUG: '1', DB_PORT: String(await freePort()) };
    const morning = await runJobs({
      caches: new Map(),
      night: 1,
      shards: 1,
      checkOut: () => cloneOf('suite'),
      execute: (command, folder, variables) =>
        shell(command.replace(/pitchpole run .*/, '$& -- npm test'), folder, {
          ...variables,
          ...narrow,
          MODULES: join(folder, 'node_modules'),
        }),
    });
    reportOf(morning, 'race/suite.POST /polls/:id/vote');
  });
});
