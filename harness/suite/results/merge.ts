/**
 * Merges the shards of a suite into the findings that a single machine would have produced. Nothing is checked again: the runs of
 * each flaw are added up, and its status is derived as usual.
 */

import { mergeFaultCoverage } from '../../core/matrix/fault-coverage.ts';
import {
  type Coverage,
  type Finding,
  type FlawFinding,
  type SuiteResult,
  shardText,
  worstStatus,
} from '../../core/model/finding.ts';
import type { Flaw } from '../../core/model/target.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { flawsOf } from '../../run/run-config.ts';
import { doneByOthers } from '../shard.ts';
import { type FlawRuns, findingOfFlaw } from './flaw-finding.ts';
import { progressKey } from './progress.ts';
import { compact, noSearch, sumFixedRuns } from './runs.ts';

type ShardResult = SuiteResult & Required<Pick<SuiteResult, 'shard' | 'asked'>>;

export interface MergeOptions {
  readonly id: string;
  /** A sentence about each shard that did not finish, by index. */
  readonly unfinished?: ReadonlyMap<number, string>;
}

/**
 * @param results at least one, in any order
 * @throws HarnessError if they are not shards of the same suite
 */
export function mergeShards(results: readonly SuiteResult[], { id, unfinished }: MergeOptions): SuiteResult {
  const shards = results.map(asShard).toSorted((a, b) => a.shard.index - b.shard.index);
  const first = shards[0] as ShardResult;
  for (const other of shards) refuseMismatch(first, other);
  const present = new Set(shards.map(({ shard }) => shard.index));
  const missing = Array.from({ length: first.shard.of }, (_, index) => index + 1)
    .filter((index) => !present.has(index))
    .map((index) => unfinished?.get(index) ?? `shard ${shardText({ index, of: first.shard.of })} is missing`);
  const { shard: _, ...suite } = first;
  const coverage = mergeCoverage(shards);
  const faultCoverage = mergeFaultCoverage(shards.flatMap((shard) => shard.faultCoverage ?? []));
  return {
    ...suite,
    id,
    findings: first.findings.map((finding) => mergeFinding(finding.pattern.id, shards, missing)),
    ...(coverage.length === 0 ? {} : { coverage }),
    ...(faultCoverage.length === 0 ? {} : { faultCoverage }),
    environment: mergeEnvironments(shards),
    milliseconds: Math.max(...shards.map(({ milliseconds }) => milliseconds)),
    interrupted: shards.some(({ interrupted }) => interrupted),
    ...(missing.length === 0 ? {} : { missing }),
  };
}

/** Describes the first shard's machine. Shards that build their own images have different image IDs, so those are all listed. */
function mergeEnvironments(shards: readonly ShardResult[]): SuiteResult['environment'] {
  const names = new Set(shards.flatMap(({ environment }) => Object.keys(environment)));
  const merged = (name: string): string => {
    const values = [...new Set(shards.flatMap(({ environment }) => environment[name] ?? []))];
    if (!name.startsWith('image ') || values.length === 1) return values[0] ?? '';
    return shards
      .map(({ shard, environment }) => `shard ${shard.index}: ${environment[name] ?? 'not used'}`)
      .join('; ');
  };
  return Object.fromEntries([...names].map((name) => [name, merged(name)]));
}

function asShard(suite: SuiteResult): ShardResult {
  const { shard, asked } = suite;
  if (shard !== undefined && asked !== undefined) return { ...suite, shard, asked };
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
  options: ({ asked }) => asked,
};

function refuseMismatch(first: ShardResult, other: ShardResult): void {
  const mismatch = Object.entries(mustMatch).find(
    ([, get]) => JSON.stringify(get(first)) !== JSON.stringify(get(other)),
  );
  if (mismatch === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `Runs ${first.id} and ${other.id} are not shards of the same suite: they differ in their ${mismatch[0]}.`,
    hint: 'Run every shard with the same --seed and the same options.',
  });
}

function mergeFinding(pattern: string, shards: readonly ShardResult[], missing: readonly string[]): Finding {
  const findings = shards.flatMap(({ findings }) => findings.filter((finding) => finding.pattern.id === pattern));
  const first = (findings.find(({ skipped }) => skipped !== doneByOthers) ?? findings[0]) as Finding;
  const flaws = flawsOf(first.pattern).flatMap((flaw): FlawFinding[] => {
    const parts = findings.flatMap(({ flaws }) => flaws.filter((part) => part.flaw.name === flaw.name));
    const isPlanned = shards.some(({ shard }) => shard.elsewhere.includes(progressKey(pattern, flaw.name)));
    if (parts.length === 0 && !isPlanned) return [];
    return [mergeFlaw(parts[0]?.flaw ?? flaw, parts, shards[0] as ShardResult, missing)];
  });
  if (flaws.length === 0) return first;
  const { skipped: _, ...finding } = first;
  return {
    ...finding,
    status: worstStatus(flaws.map(({ status }) => status)),
    flaws,
    milliseconds: findings.reduce((sum, { milliseconds }) => sum + milliseconds, 0),
  };
}

function mergeFlaw(
  flaw: Flaw,
  parts: readonly FlawFinding[],
  { world, baseSeed, seeds, asked: { guided, overrides } }: ShardResult,
  missing: readonly string[],
): FlawFinding {
  const evidence = parts.flatMap((part) => part.evidence ?? []);
  // Only the flaw's home shard runs the buggy variant.
  const searched = evidence.find((part) => part.searched.tried > 0)?.searched ?? noSearch;
  const home = parts.find(({ flawed }) => flawed !== undefined);
  const fixedRuns = evidence.map(({ acquitted }) => acquitted);
  // Each message starts with its seed, so this is the crash that a single machine would have hit first.
  const [crash] = evidence
    .filter(({ crashed }) => crashed !== undefined)
    .toSorted(({ crashed: a = '' }, { crashed: b = '' }) => Number(a > b) - Number(a < b));
  const runs: FlawRuns = {
    searched,
    acquitted: compact(sumFixedRuns(fixedRuns, baseSeed)),
    interrupted: evidence.some(({ interrupted }) => interrupted),
    ...defined({ flawed: home?.flawed, shrunk: home?.shrunk, paired: home?.evidence?.paired ?? home?.fixed }),
    ...defined({
      resolved: home?.resolved,
      claims: home?.claims,
      crashed: crash?.crashed,
      crashedIn: crash?.crashedIn,
    }),
  };
  // The home shard also has seeds of the fixed variant, unless that variant was not requested.
  const isComplete = runs.acquitted.tried >= seeds || (searched.tried > 0 && runs.acquitted.tried === 0);
  const reason = missing.join(', ') || (parts.length === 0 ? 'no shard finished this test' : undefined);
  const context = {
    flaw,
    world,
    baseSeed,
    seeds,
    guided,
    overrides,
    ...(isComplete ? {} : defined({ missing: reason })),
  };
  // Show the stored fixed run that the merged status refers to.
  const stored = parts.flatMap(({ fixed }) => fixed ?? []);
  const decisive = stored.find((fixed) => {
    const { decisiveRun } = findingOfFlaw({ ...runs, fixed }, context);
    return decisiveRun?.variant === 'fixed' && decisiveRun.seed === fixed.seed;
  });
  return findingOfFlaw({ ...runs, ...defined({ fixed: decisive ?? home?.fixed ?? stored[0] }) }, context);
}

/** Each shard counted only its own runs. */
function mergeCoverage(shards: readonly ShardResult[]): Coverage[] {
  const all = shards.flatMap(({ coverage = [] }) => coverage);
  return [...new Set(all.map(({ target }) => target))].map((target) => {
    const marks = all.filter((coverage) => coverage.target === target).flatMap((coverage) => coverage.marks);
    return {
      target,
      marks: [...new Set(marks.map(({ name }) => name))].map((name) => {
        const same = marks.filter((mark) => mark.name === name);
        return { name, wanted: same[0]?.wanted ?? 0, runs: same.reduce((sum, { runs }) => sum + runs, 0) };
      }),
    };
  });
}
