/** Executes the CI guide's jobs on two shards. Each job has a new folder, so only the caches and artifacts that the guide asks for survive. */
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runCli } from '../../cli/testing/run-cli.ts';
import { root } from '../testing/program.ts';

export interface Pipeline {
  readonly scratch: string;
  /** The folder of each key, oldest first. */
  readonly caches: Map<string, string>;
  readonly night: number;
  readonly config: string;
}

/** How the report job ended. */
export interface Morning {
  readonly folder: string;
  readonly code: number;
  readonly out: string;
}

interface GithubStep {
  readonly run?: string;
  readonly uses?: string;
  readonly if?: string;
  readonly with?: Readonly<Record<string, string>>;
}

const page = readFileSync(join(root, 'docs/guides/continuous-integration.md'), 'utf8');
const [github = '', gitlab = ''] = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => text);

export async function onGithub(pipeline: Pipeline): Promise<Morning> {
  const { caches, night } = pipeline;
  const artifacts = new Map<string, string>();
  const job = async (id: string, shard = 0): Promise<Morning> => {
    const values: Record<string, number> = { 'matrix.shard': shard, 'github.run_id': night, 'github.run_attempt': 1 };
    const text = github
      .replace('}}/4', '}}/2')
      .replace(/\$\{\{ (\S+) \}\}/g, (_, name: string) => String(values[name]));
    const steps: GithubStep[] = parse(text).jobs[id].steps;
    const folder = checkOut(pipeline);
    const variables = {
      GITHUB_ACTIONS: 'true',
      GITHUB_RUN_ID: String(night),
      GITHUB_STEP_SUMMARY: join(folder, 'step.md'),
    };
    let ended = { code: 0, out: '' };
    for (const { run = '', uses = '', if: condition, with: inputs = {} } of steps) {
      if (ended.code !== 0 && condition !== 'always()') continue;
      const { name = '', key = '', 'restore-keys': prefix = key } = inputs;
      const path = join(folder, inputs.path ?? '');
      if (run.includes('pitchpole')) ended = await runCli(folder, wordsOf(run), variables);
      if (uses.includes('upload-artifact')) artifacts.set(name, path);
      if (uses.includes('download-artifact'))
        for (const [artifact, from] of artifacts) copy(from, join(path, artifact));
      if (uses.includes('cache/restore')) copy([...caches].findLast(([saved]) => saved.startsWith(prefix))?.[1], path);
      if (uses.includes('cache/save') && !caches.has(key)) caches.set(key, path);
    }
    return { folder, ...ended };
  };
  for (const shard of [1, 2]) await job('shard', shard);
  return job('report');
}

export async function onGitlab(pipeline: Pipeline): Promise<Morning> {
  const { shard, report } = parse(gitlab.replace('$CI_COMMIT_REF_SLUG', 'main'));
  const folder = checkOut(pipeline);
  for (const index of ['1', '2']) {
    const own = checkOut(pipeline);
    const variables = { CI_PIPELINE_ID: String(pipeline.night), CI_NODE_INDEX: index, CI_NODE_TOTAL: '2' };
    const { code } = await runCli(own, wordsOf(shard.script.at(-1).replace('$CI_NODE_INDEX', index)), variables);
    if (code === 0 || shard.artifacts.when === 'always')
      copy(join(own, `shard-${index}`), join(folder, `shard-${index}`));
  }
  const cached = join(folder, report.cache.paths[0]);
  copy(pipeline.caches.get(report.cache.key), cached);
  const ended = await runCli(folder, wordsOf(report.script.at(-1).replace('shard-*', 'shard-1 shard-2')));
  if (ended.code === 0 || report.cache.when === 'always') pipeline.caches.set(report.cache.key, cached);
  return { folder, ...ended };
}

const wordsOf = (command: string): string[] => command.replace(/^.*?pitchpole /, '').split(' ');

function checkOut({ scratch, config }: Pipeline): string {
  const folder = mkdtempSync(join(scratch, 'job-'));
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
  return folder;
}

function copy(from: string | undefined, to: string): void {
  if (from !== undefined) cpSync(from, to, { recursive: true });
}
