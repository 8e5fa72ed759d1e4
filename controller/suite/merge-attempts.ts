/** Checks that results are shards of one suite, and chooses among the attempts of a shard that was retried. */

import { shardText } from '../../harness/core/model/finding.ts';
import { worstOutcome } from '../../harness/core/test/outcome.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';

export type ShardResult = SuiteResult & Required<Pick<SuiteResult, 'shard' | 'asked'>>;

interface Attempts {
  /** The latest attempt of each shard, by index. */
  readonly shards: readonly ShardResult[];
  /** A sentence about each attempt that was left out. */
  readonly replaced: readonly string[];
}

/**
 * @param results of attempts that started in the same second, the last one counts
 * @throws HarnessError if they are not shards of the same suite
 */
export function latestAttempts(results: readonly SuiteResult[]): Attempts {
  // An ID starts with the time.
  const all = results
    .map(asShard)
    .reverse()
    .sort((a, b) => a.shard.index - b.shard.index || b.id.localeCompare(a.id));
  for (const other of all) refuseMismatch(all[0] ?? other, other);
  const attempts = groupsOf(all, ({ shard }) => shardText(shard));
  const replaced = attempts.flatMap(([latest, ...earlier]) =>
    earlier.map((one) => {
      refuseOtherJob(one, latest);
      return `Shard ${shardText(one.shard)} ran again: ${labelOf(latest)} replaces ${labelOf(one)}.`;
    }),
  );
  return { shards: attempts.map(([latest]) => latest), replaced };
}

const labelOf = ({ id, findings }: ShardResult): string =>
  `${id} (${worstOutcome(findings.map(({ outcome }) => outcome))})`;

/** A retry may have other variables, such as the number of its job, so they matter only if a failure would be lost. */
function refuseOtherJob(earlier: ShardResult, latest: ShardResult): void {
  const setupOf = ({ environment, findings }: ShardResult, index: number): string =>
    JSON.stringify([
      environment.command,
      findings[index]?.provenance?.variables,
      findings[index]?.provenance?.unrecorded,
    ]);
  const lost = earlier.findings.find(
    ({ outcome }, index) => outcome === 'FAIL' && setupOf(earlier, index) !== setupOf(latest, index),
  );
  if (lost === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `Runs ${earlier.id} and ${latest.id} are both shard ${shardText(latest.shard)}, but differ in their command or variables, and \`${lost.pattern.id}\` failed in the first.`,
    hint: 'Merge each job on its own. If the second is a retry, leave out the folder of the first.',
  });
}

function asShard(suite: SuiteResult): ShardResult {
  if (suite.shard !== undefined && suite.asked !== undefined) return suite as ShardResult;
  throw new HarnessError({
    code: 'bad-input',
    message: `Run ${suite.id} is not a shard.`,
    hint: 'Pass the folders of runs that were started with --shard.',
  });
}

/** Everything that determines the runs must be the same in all shards. */
const mustMatch: Readonly<Record<string, (result: ShardResult) => unknown>> = {
  version: ({ version }) => version,
  world: ({ world }) => world,
  'base seed': ({ baseSeed }) => baseSeed,
  'number of seeds': ({ seeds }) => seeds,
  'number of shards': ({ shard }) => shard.of,
  patterns: ({ findings }) => findings.map(({ pattern }) => pattern.id),
  scenarios: ({ findings }) => findings.map(({ pattern }) => testsOf(pattern).map(({ name }) => name)),
  // How long a shard searches decides only how many runs it has.
  options: ({ asked }) => ({ ...asked, search: asked.search !== undefined }),
};

function refuseMismatch(first: ShardResult, other: ShardResult): void {
  const mismatch = Object.entries(mustMatch).find(
    ([, get]) => JSON.stringify(get(first)) !== JSON.stringify(get(other)),
  );
  if (mismatch === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `Runs ${first.id} and ${other.id} are not shards of the same suite: they differ in their ${mismatch[0]}.`,
    hint: 'Run every shard with the same --seed and the same options, and merge each job on its own.',
  });
}
