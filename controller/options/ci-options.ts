/** Parses `--shard`, and finds the shard and the pipeline in the environment of a CI job. */

import { createHash, randomInt } from 'node:crypto';
import type { Shard } from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Variables } from '../context.ts';
import { badValue, type Reader } from './values.ts';

/** The value of `--shard`. `auto` stands for a number that comes from the environment. */
export interface ShardOption {
  readonly index: number | 'auto';
  readonly of: number | 'auto';
}

export const readShard: Reader<ShardOption> = (text, name) => {
  const [, index = '', of = ''] = /^(\d+|auto)(?:\/(\d+))?$/.exec(text) ?? [];
  const shard = { index: index === 'auto' ? index : Number(index), of: of === '' ? 'auto' : Number(of) } as const;
  if (shard.index === 'auto' ? shard.of !== 0 : shard.of !== 'auto' && shard.index >= 1 && shard.index <= shard.of) {
    return shard;
  }
  throw badValue(text, name, 'the shard number and the total, such as 3/8, or `auto`, or `auto/8`');
};

/** @throws HarnessError if the environment does not provide a number that is `auto`. */
export function shardOf({ index, of }: ShardOption, variables: Variables): Shard {
  if (index !== 'auto' && of !== 'auto') return { index, of };
  const { CI_NODE_INDEX: gitlabIndex, CI_NODE_TOTAL: gitlabTotal, JOB_COMPLETION_INDEX: kubernetesIndex } = variables;
  // GitLab counts from 1, Kubernetes from 0.
  const found = gitlabIndex === undefined ? Number(kubernetesIndex) + 1 : Number(gitlabIndex);
  const total = of === 'auto' ? Number(gitlabTotal) : of;
  if (found >= 1 && found <= total) return { index: found, of: total };
  const show = (value: number): string => (Number.isNaN(value) ? 'unknown' : String(value));
  throw new HarnessError({
    code: 'bad-usage',
    message: `Cannot determine the shard from the environment (number: ${show(found)}, total: ${show(total)}).`,
    hint: 'On GitLab, use `--shard auto`. In a Kubernetes indexed job, add the total: `--shard auto/8`. Elsewhere, give both: `--shard 3/8`.',
  });
}

/**
 * Returns an id that all jobs of a pipeline share, even if one is retried: the pipeline number on GitHub and GitLab, or
 * the job name on Kubernetes, where the host name of a pod is `<job>-<index>`.
 */
export function pipelineOf(variables: Variables): string | undefined {
  const { GITHUB_RUN_ID: github, CI_PIPELINE_ID: gitlab, JOB_COMPLETION_INDEX: index, HOSTNAME: pod = '' } = variables;
  const job = index === undefined || !pod.endsWith(`-${index}`) ? undefined : pod.slice(0, -index.length - 1);
  return github ?? gitlab ?? job;
}

/** Shards derive a common seed from the ID of their CI pipeline. */
export function seedFor(isShard: boolean, variables: Variables): number {
  if (!isShard) return randomInt(2 ** 32);
  const pipeline = pipelineOf(variables);
  if (pipeline !== undefined) return createHash('sha256').update(pipeline).digest().readUInt32BE();
  throw new HarnessError({
    code: 'bad-usage',
    message: 'All shards need the same seed, and there is no CI pipeline ID to derive one from.',
    hint: 'Pass the same --seed to every shard.',
  });
}
