/** Executes the CI guide's jobs. Each job has a new folder, so only the caches and artifacts that the guide asks for survive. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { root } from '../../testing/program.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Pipeline {
  /** The folder of each key, oldest first. */
  readonly caches: Map<string, string>;
  readonly night: number;
  /** In place of the guide's four. */
  readonly shards: number;
  /** In place of the guide's hour. Without it, the flags of the search and the simulator are removed. */
  readonly search?: string;
  /** Returns a new folder with the project. */
  checkOut(): string;
  execute(command: string, folder: string, variables: Variables): Promise<Omit<Morning, 'folder'>>;
}

/** How the report job ended. */
export interface Morning {
  readonly folder: string;
  readonly code: number;
  readonly out: string;
}

interface GithubStep {
  readonly run?: string;
  readonly env?: Variables;
  readonly uses?: string;
  readonly if?: string;
  readonly with?: Readonly<Record<string, string>>;
}

const page = readFileSync(join(root, 'docs/guides/continuous-integration.md'), 'utf8');
const [github = '', gitlab = '', kubernetes = ''] = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(
  ([, text]) => text,
);

/** Edits a job as the guide says for tests that are not searched. */
export const withoutSearch = (job: string): string => job.replace(/-w,? sim,? --search,? 1h,? --keep-going,? /, '');

const adapted = (job: string, search: string | undefined): string =>
  search === undefined ? withoutSearch(job) : job.replace('1h', search);

export async function onGithub(pipeline: Pipeline): Promise<Morning> {
  const { caches, night, shards, search, checkOut, execute } = pipeline;
  const artifacts = new Map<string, string>();
  const job = async (id: string, shard = 0): Promise<Morning> => {
    const values: Record<string, number> = { 'matrix.shard': shard, 'github.run_id': night, 'github.run_attempt': 1 };
    const text = adapted(github, search)
      .replace('}}/4', `}}/${shards}`)
      .replace(/\$\{\{ (\S+) \}\}/g, (_, name: string) => String(values[name]));
    const steps: GithubStep[] = parse(text).jobs[id].steps;
    const folder = checkOut();
    const variables = {
      GITHUB_ACTIONS: 'true',
      GITHUB_RUN_ID: String(night),
      GITHUB_STEP_SUMMARY: join(folder, 'step.md'),
    };
    let ended = { code: 0, out: '' };
    for (const { run, env, uses = '', if: condition, with: inputs = {} } of steps) {
      if (ended.code !== 0 && condition !== 'always()') continue;
      const { name = '', key = '', 'restore-keys': prefix = key } = inputs;
      const path = join(folder, inputs.path ?? '');
      if (run !== undefined) ended = await execute(run, folder, { ...variables, ...env });
      if (uses.includes('upload-artifact')) artifacts.set(name, path);
      if (uses.includes('download-artifact'))
        for (const [artifact, from] of artifacts) copy(from, join(path, artifact));
      if (uses.includes('cache/restore')) copy([...caches].findLast(([saved]) => saved.startsWith(prefix))?.[1], path);
      if (uses.includes('cache/save') && !caches.has(key)) caches.set(key, path);
    }
    return { folder, ...ended };
  };
  for (let shard = 1; shard <= shards; shard++) await job('shard', shard);
  return job('report');
}

export async function onGitlab({ caches, night, shards, search, checkOut, execute }: Pipeline): Promise<Morning> {
  const { shard, report } = parse(adapted(gitlab, search).replace('$CI_COMMIT_REF_SLUG', 'main'));
  const folder = checkOut();
  for (let index = 1; index <= shards; index++) {
    const own = checkOut();
    const variables = { CI_PIPELINE_ID: String(night), CI_NODE_INDEX: String(index), CI_NODE_TOTAL: String(shards) };
    const { code } = await execute(shard.script.join(' && '), own, { ...variables, ...shard.variables });
    if (code === 0 || shard.artifacts.when === 'always')
      copy(join(own, `shard-${index}`), join(folder, `shard-${index}`));
  }
  const cached = join(folder, report.cache.paths[0]);
  copy(caches.get(report.cache.key), cached);
  const ended = await execute(report.script.join(' && '), folder, {});
  if (ended.code === 0 || report.cache.when === 'always') caches.set(report.cache.key, cached);
  return { folder, ...ended };
}

/** One checkout stands for the image, and its subfolder `results` for the volume. */
export async function onKubernetes({ night, shards, search, checkOut, execute }: Pipeline): Promise<Morning> {
  const cronJob = parse(adapted(kubernetes, search).replace('auto/4', `auto/${shards}`));
  const [{ command, args, env }] = cronJob.spec.jobTemplate.spec.template.spec.containers;
  const [merge = ''] = /npx pitchpole merge \/results[^`]+/.exec(page) ?? [];
  const inShell = (text: string): string => text.replaceAll('/results/', 'results/').replace(/\$\((\w+)\)/g, '$$$1');
  const job = `night-${night}`;
  const variables = Object.fromEntries(env.map(({ name, value = job }: Variables) => [name, value]));
  const folder = checkOut();
  await execute('npm ci', folder, {});
  for (let index = 0; index < shards; index++) {
    const pod = { JOB_COMPLETION_INDEX: String(index), HOSTNAME: `${job}-${index}` };
    await execute(inShell([...command, ...args].join(' ')), folder, { ...variables, ...pod });
  }
  return { folder: join(folder, 'results', job), ...(await execute(inShell(merge), folder, variables)) };
}

function copy(from: string | undefined, to: string): void {
  if (from !== undefined) cpSync(from, to, { recursive: true });
}
