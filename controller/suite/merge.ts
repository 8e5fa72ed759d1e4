/**
 * Merges the shards of a suite into the findings that a single machine would have produced. Nothing is checked again: the runs of
 * each test are added up, and its outcome is derived as usual.
 */

import { sumBy } from 'es-toolkit';
import { type ShrunkRun, shardText } from '../../harness/core/model/finding.ts';
import { worst } from '../../harness/core/model/verdict.ts';
import { firstUnaccepted } from '../../harness/core/test/known.ts';
import { isFailure, worstOutcome } from '../../harness/core/test/outcome.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { compact, sumVerified } from '../../harness/loop/results/runs.ts';
import { mergeSearches } from '../../harness/loop/search/results.ts';
import { mergeFaultCoverage } from '../../targets/catalogue/matrix/fault-coverage.ts';
import { sumObserved } from '../../targets/catalogue/observed.ts';
import { noSearch } from '../../targets/catalogue/pairs/searched.ts';
import type { Coverage, Finding, RunResult, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { resultOf, type TestRuns } from '../../targets/catalogue/test-result.ts';
import { type Test, testsOf, variantOf } from '../../targets/catalogue/tests.ts';
import { latestAttempts, type ShardResult } from './merge-attempts.ts';
import { mergeSweeps } from './merge-sweeps.ts';
import { progressKey } from './progress.ts';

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
  const { shards } = latestAttempts(results);
  const first = shards[0] as ShardResult;
  const present = new Set(shards.map(({ shard }) => shard.index));
  const absent = Array.from({ length: first.shard.of }, (_, index) => index + 1)
    .filter((index) => !present.has(index))
    .map((index) => unfinished?.get(index) ?? `shard ${shardText({ index, of: first.shard.of })} is missing`);
  const stopped = shards.filter(({ interrupted }) => interrupted);
  const missing = [...absent, ...stopped.map(({ shard }) => `shard ${shardText(shard)} did not finish`)];
  const gaps = [...missing, ...partlyUntested(shards)];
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
    interrupted: false,
    ...(gaps.length === 0 ? {} : { missing: gaps }),
  };
}

/** A sentence for each service that a shard could not test, although another one could. */
function partlyUntested(shards: readonly ShardResult[]): string[] {
  const untestedIn = ({ findings }: ShardResult): string[] => [
    ...new Set(findings.filter(({ untested }) => untested).map(({ target }) => target)),
  ];
  return shards.flatMap((one) =>
    untestedIn(one)
      .filter((target) => shards.some((other) => !untestedIn(other).includes(target)))
      .map((target) => `shard ${shardText(one.shard)} did not test ${target}`),
  );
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

function mergeFinding(pattern: string, shards: readonly ShardResult[], missing: readonly string[]): Finding {
  const findings = shards.flatMap(({ findings }) => findings.filter((finding) => finding.pattern.id === pattern));
  const first = representativeOf(findings);
  const skips = skipsOf(pattern, shards);
  const tests = testsOf(first.pattern).flatMap((test): TestResult[] => {
    const parts = findings.flatMap(({ tests }) => tests.filter((part) => part.test.name === test.name));
    const isPlanned = shards.some(({ shard }) => shard.elsewhere.includes(progressKey(pattern, test.name)));
    if (parts.length === 0 && !isPlanned) return [];
    return [mergeTest(parts[0]?.test ?? test, parts, shards[0] as ShardResult, [...missing, ...skips])];
  });
  const { untested: __, ...skippedFinding } = first;
  if (tests.length === 0) return findings.every(({ untested }) => untested) ? first : skippedFinding;
  const { skipped: _, ...finding } = skippedFinding;
  return {
    ...finding,
    outcome: worstOutcome(tests.map(({ outcome }) => outcome)),
    tests,
    milliseconds: sumBy(findings, ({ milliseconds }) => milliseconds),
  };
}

/** The acceptance and the replay variables are those of the worst shard: a known failure in one does not cover a new one in another. */
function representativeOf(findings: readonly Finding[]): Finding {
  const failed = findings.filter(({ outcome }) => isFailure(outcome));
  const unaccepted = failed.find(({ accepted }) => accepted === undefined);
  const tested = findings.find(({ tests }) => tests.length > 0);
  const skippedWithReason = findings.find(({ isElsewhere }) => !isElsewhere);
  return unaccepted ?? failed[0] ?? tested ?? skippedWithReason ?? (findings[0] as Finding);
}

/** A sentence for each shard that left out its own share of the pattern. */
function skipsOf(pattern: string, shards: readonly ShardResult[]): string[] {
  return shards.flatMap(({ shard, findings }) => {
    const { skipped, isElsewhere } = findings.find((finding) => finding.pattern.id === pattern) ?? {};
    return skipped === undefined || isElsewhere ? [] : `shard ${shardText(shard)} skipped it (${skipped})`;
  });
}

function mergeTest(
  test: Test,
  parts: readonly TestResult[],
  { world, baseSeed, seeds, asked: { guided, overrides } }: ShardResult,
  missing: readonly string[],
): TestResult {
  // Only the test's home shard runs the buggy variant.
  const home = parts.find(({ buggy }) => buggy?.shown !== undefined);
  const runs = mergeRuns(parts, home, baseSeed);
  const { searched = noSearch, sweep, search } = runs;
  // The home shard also has seeds of the fixed variant, unless that variant was not requested. Every shard has points and trials.
  const { tried } = runs.verified;
  const isComplete = (sweep ?? search) === undefined && (tried >= seeds || (searched.tried > 0 && tried === 0));
  const reason = missing.join(', ') || (parts.length === 0 ? 'no shard finished this test' : undefined);
  const known = parts[0]?.known;
  const context = {
    known,
    test,
    world,
    baseSeed,
    seeds,
    guided,
    overrides,
    ...(!isComplete && defined({ missing: reason })),
  };
  const [failure] = search?.failures ?? [];
  if (failure !== undefined)
    return resultOf({ ...runs, shown: failure.run, ...defined({ shrunk: failure.shrunk }) }, context);
  const stored = parts.flatMap(({ shown }) => shown ?? []);
  const decisive = decisiveAmong(stored, runs, context);
  const shown = decisive ?? stored.find(({ valid }) => valid === 'invalid') ?? home?.shown ?? stored[0];
  const shrunk = home === undefined ? smallestShrunk(parts, shown) : home.shrunk;
  return resultOf({ ...runs, ...defined({ shown, shrunk }) }, context);
}

function mergeRuns(parts: readonly TestResult[], home: TestResult | undefined, baseSeed: number): TestRuns {
  const evidence = parts.flatMap((part) => part.evidence ?? []);
  const searched = evidence.flatMap((part) => part.searched ?? []).find(({ tried }) => tried > 0) ?? noSearch;
  // Each message starts with its seed, so this is the error that a single machine would have hit first.
  const [error] = evidence
    .flatMap((part) => part.error ?? [])
    .toSorted(({ message: a }, { message: b }) => Number(a > b) - Number(a < b));
  const sweep = mergeSweeps(parts.flatMap((part) => part.sweep ?? []));
  const search = mergeSearches(
    parts.flatMap((part) => part.search ?? []),
    parts[0]?.known,
  );
  const verified = evidence.map((part) => part.verified);
  return {
    searched,
    verified: compact(sumVerified(verified, baseSeed)),
    observed: sumObserved(
      evidence.flatMap((part) => part.observed ?? []),
      baseSeed,
    ),
    interrupted: evidence.some(({ interrupted }) => interrupted),
    ...defined({ buggy: home?.buggy?.shown, resolved: home?.buggy?.resolved, claims: home?.claims, error, sweep }),
    ...defined({ paired: home?.evidence?.paired ?? home?.shown, search }),
  };
}

/** The stored run that the merged outcome refers to. */
function decisiveAmong(
  stored: readonly RunResult[],
  runs: TestRuns,
  context: Parameters<typeof resultOf>[1],
): RunResult | undefined {
  // The runs of a test of points all have the same seed, so it does not identify one. A search cites whichever is shown.
  if ((runs.sweep ?? runs.search) !== undefined) {
    const worstValidity = worst(stored.map(({ valid }) => valid));
    const worstRuns = stored.filter(({ valid }) => valid === worstValidity);
    return firstUnaccepted(worstRuns, context.known);
  }
  return stored.find((shown) => {
    const { decisiveRun } = resultOf({ ...runs, shown }, context);
    return decisiveRun?.seed === shown.seed && variantOf(decisiveRun) === 'fixed';
  });
}

/** One with an anomaly of the shown run comes first, because the report presents the two together. */
function smallestShrunk(parts: readonly TestResult[], shown: RunResult | undefined): ShrunkRun | undefined {
  const all = parts
    .flatMap(({ shrunk }) => shrunk ?? [])
    .sort((a, b) => a.run.operations - b.run.operations || a.run.faults - b.run.faults);
  return all.find(({ run }) => run.anomalies.some((name) => shown?.anomalies.includes(name))) ?? all[0];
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
        return { name, wanted: same[0]?.wanted ?? 0, runs: sumBy(same, ({ runs }) => runs) };
      }),
    };
  });
}
