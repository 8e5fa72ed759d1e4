/**
 * Tests the CI examples in the docs without GitHub, GitLab or Kubernetes: it parses their YAML and runs their pitchpole commands,
 * first for each shard and then for the report. nightly/jobs.release.test.ts also runs their search, and
 * platforms/kubernetes.soak.test.ts the Kubernetes example on a real cluster.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { runCli } from '../../cli/testing/run-cli.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import { withoutSearch } from '../cli/nightly/pipeline.ts';
import { examplesOf } from '../testing/page.ts';
import { root } from '../testing/program.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-pipelines-'));
  writeFileSync(
    join(folder, 'pitchpole.config.ts'),
    `export default { workers: 0, grep: 'lock/starvation', duration: '1s' };`,
  );
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const page = readFileSync(join(root, 'docs/guides/continuous-integration.md'), 'utf8');
const [github, gitlab, kubernetes] = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text = '']) => ({
  text,
  parsed: parse(text) as unknown,
}));
const mergeCommand = /`(npx pitchpole merge \/results[^`]+)`/.exec(page)?.[1] ?? '';
/** Kubernetes writes a variable as `$(NAME)`. */
const podCommand = `npx pitchpole ${/args: \[(.*)\]/.exec(kubernetes?.text ?? '')?.[1]?.replace(/[,()]/g, '')}`;
/** The pitchpole commands of an example: the one for each shard, then the one for the report. */
const commandsOf = (text = ''): string[] => text.match(/(npx |exec \S+)pitchpole [^\n|]+/g) ?? [];

it.each([
  ['GitHub', commandsOf(github?.text)[0]],
  ['GitLab', commandsOf(gitlab?.text)[0]],
  ['Kubernetes', podCommand],
  ['tutorial', commandsOf(examplesOf('tutorial.md', 'yaml')[0])[0]],
])('the %s job searches, and goes on after a failure', (_, command) => {
  expect(command).toContain('run -w sim --search 1h --keep-going ');
});

it('the GitLab example uses an image that has npm', () => {
  expect(gitlab?.parsed).toMatchObject({ default: { image: expect.stringMatching(/^node:2\d$/) } });
});

it('the Kubernetes example tests different seeds each night', async () => {
  expect(kubernetes?.parsed).toMatchObject({
    kind: 'CronJob',
    spec: { jobTemplate: { spec: { completionMode: 'Indexed', completions: 4 } } },
  });
  // A CronJob names each job after its scheduled time in minutes.
  const seedOf = async (job: string, index: number): Promise<number> => {
    const variables = { JOB_COMPLETION_INDEX: String(index), HOSTNAME: `${job}-${index}` };
    const { out } = await runCli(folder, ['run', '--seeds', '1', '--shard', 'auto/4', '--json'], variables);
    return (JSON.parse(out) as { baseSeed: number }).baseSeed;
  };
  const tonight = await seedOf('night-29000000', 0);
  expect(await seedOf('night-29000000', 1)).toBe(tonight);
  expect(await seedOf('night-29001440', 0)).not.toBe(tonight);
});

const jobs = [1, 2, 3, 4];
it.each([
  ['GitHub', github, commandsOf(github?.text), (job: number) => ({ GITHUB_RUN_ID: '17', JOB: String(job) })],
  [
    'GitLab',
    gitlab,
    commandsOf(gitlab?.text),
    (job: number) => ({ CI_PIPELINE_ID: '17', CI_NODE_INDEX: String(job), CI_NODE_TOTAL: '4' }),
  ],
  [
    'Kubernetes',
    kubernetes,
    [podCommand, mergeCommand],
    (job: number) => ({
      JOB: 'night-29000000',
      JOB_COMPLETION_INDEX: String(job - 1),
      HOSTNAME: `night-29000000-${job - 1}`,
    }),
  ],
])('the %s example runs four shards and merges them', async (_, file, [part = '', report = ''], variablesOf) => {
  expect(file?.parsed).toBeTypeOf('object');
  const paste = async (command: string, variables: Record<string, string>) => {
    const here = withoutSearch(command)
      .replaceAll('/results', 'results')
      .replace('$' + '{{ matrix.shard }}', '$JOB')
      .replace(/--seeds.20/, '--seeds 4');
    const words = execFileSync('sh', ['-c', `printf '%s\\n' ${here}`], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, ...variables },
    });
    return runCli(folder, words.trimEnd().split('\n').slice(2), variables);
  };
  for (const job of jobs) {
    expect(await paste(part, variablesOf(job))).toMatchObject({ code: 0 });
    // GitHub downloads each artifact into a folder with the artifact's name.
    if (!existsSync(join(folder, 'shard'))) continue;
    mkdirSync(join(folder, 'shards'), { recursive: true });
    renameSync(join(folder, 'shard'), join(folder, 'shards', `shard-${job}`));
  }
  const merged = await paste(report, variablesOf(1));
  const where = /--results (\S+)/.exec(report)?.[1]?.replace('/results/$JOB', 'results/night-29000000') ?? '';
  const { findings, missing } = readSuite(join(folder, where), 'findings');
  expect({ code: merged.code, missing }).toEqual({ code: 0, missing: undefined });
  expect(findings.find(({ skipped }) => skipped === undefined)?.tests[0]?.tried).toBeGreaterThanOrEqual(4);
});
