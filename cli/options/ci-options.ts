/** Settings for suites that run by themselves: over several machines, again and again, with results where a pipeline looks for them. */

import type { Shard } from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { row } from './row.ts';
import * as read from './values.ts';

/** Which part, as it was asked for; `auto` where the machine's environment says it. */
export interface AskedShard {
  readonly index: number | 'auto';
  readonly of: number | 'auto';
}

const shard: read.Reader<AskedShard> = (text, name) => {
  const [, index = '', of = ''] = /^(\d+|auto)(?:\/(\d+))?$/.exec(text) ?? [];
  const asked = { index: index === 'auto' ? index : Number(index), of: of === '' ? 'auto' : Number(of) } as const;
  const isPart = typeof asked.index === 'number' && asked.of !== 'auto' && asked.index >= 1 && asked.index <= asked.of;
  if (isPart || (asked.index === 'auto' && asked.of !== 0)) return asked;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${name} does not take \`${text}\`.`,
    hint: 'Give a part and how many there are, such as 3/8, or `auto`, or `auto/8`.',
  });
};

export const nightRows = {
  shard: row({
    flags: '--shard <part>',
    about: 'only this part of the suite, such as 3/8, while other machines do the rest; `auto`: as the pipeline says',
    read: shard,
    fallback: undefined as AskedShard | undefined,
    fallbackText: 'all of it',
  }),
  lastFailed: row({
    flags: '--last-failed',
    about: 'only what was not as expected in the last run, on the same seeds',
    read: read.yesOrNo,
    fallback: false,
  }),
  repeat: row({
    flags: '--repeat <count>',
    about: 'containers: run each seed so many times, since no two runs are the same there',
    read: read.wholeNumber(1, 10_000),
    fallback: 1,
  }),
  image: row({
    flags: '--image <image>',
    about: "systems: run the nodes from this image, such as a candidate's, in place of the target's",
    read: read.word,
    fallback: undefined as string | undefined,
    fallbackText: 'as the target says',
  }),
  against: row({
    flags: '--against <image>',
    about: 'systems: run the same on this image too, such as the last release, and tell what differs',
    read: read.word,
    fallback: undefined as string | undefined,
    fallbackText: 'none',
  }),
  offline: row({
    flags: '--offline',
    about: 'Never contact an image registry',
    read: read.yesOrNo,
    fallback: false,
  }),
  sabotage: row({
    flags: '--sabotage',
    about:
      'would this test notice? Clients lie now and then, as a broken system would, and each run has to be convicted',
    read: read.yesOrNo,
    fallback: false,
  }),
  results: row<string | undefined>({
    flags: '--results <folder>',
    about: 'put the results into this very folder, which is emptied first, in place of a new one below --out',
    read: read.word,
    fallback: undefined,
    fallbackText: 'a new one for each run',
  }),
} as const;

type Variables = Readonly<Record<string, string | undefined>>;

/** @throws HarnessError where the environment does not say it */
export function shardOf({ index, of }: AskedShard, variables: Variables): Shard {
  if (index !== 'auto' && of !== 'auto') return { index, of };
  const { CI_NODE_INDEX: ofGitlab, CI_NODE_TOTAL: all, JOB_COMPLETION_INDEX: ofKubernetes } = variables;
  const place =
    ofGitlab !== undefined ? Number(ofGitlab) : ofKubernetes === undefined ? undefined : Number(ofKubernetes) + 1;
  const total = of === 'auto' ? Number(all) : of;
  if (place !== undefined && place >= 1 && place <= total) return { index: place, of: total };
  throw new HarnessError({
    code: 'bad-usage',
    message: `Nothing here says which part of the suite this is${place === undefined ? '' : `, or of how many it is number ${place}`}.`,
    hint: 'GitLab says both, an indexed job of Kubernetes only its index: `--shard auto/8`. Elsewhere give both: `--shard 3/8`.',
  });
}

/**
 * The same for all jobs of one pipeline, also when one of them is started again: GitHub's and GitLab's number of it, or the name
 * of Kubernetes' job, which its pods bear before their index.
 */
export function pipelineOf(variables: Variables): string | undefined {
  const { GITHUB_RUN_ID: github, CI_PIPELINE_ID: gitlab, JOB_COMPLETION_INDEX: index, HOSTNAME: pod = '' } = variables;
  const job = index === undefined || !pod.endsWith(`-${index}`) ? undefined : pod.slice(0, -index.length - 1);
  return github ?? gitlab ?? job;
}
