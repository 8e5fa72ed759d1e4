/**
 * Runs a suite: the tests of many patterns, on many seeds. The simulator uses all cores; real worlds run a few
 * clusters at a time.
 *
 * It prints nothing and sets no exit code. The caller is notified of progress and of each finding, and receives all findings
 * at the end, even after an interruption.
 */

import type { WorldKind } from '../../harness/core/model/types.ts';
import { isOpenEnded } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withoutFiles } from '../../harness/loop/results/runs.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import { faultCoverageOf } from '../../targets/catalogue/matrix/fault-coverage.ts';
import { sampleOf, seedsOfSample } from '../../targets/catalogue/matrix/sample.ts';
import { createPlanner } from '../../targets/catalogue/pairs/repeats.ts';
import { claimsOf } from '../../targets/catalogue/pairs/resolutions.ts';
import type { Finding, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { coverageOf } from '../../targets/catalogue/simulated/marks.ts';
import { resultOf, type TestRuns } from '../../targets/catalogue/test-result.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { inRealTime, inSimulator } from './dispatch.ts';
import { askedOf, type Counts, createLog, findingOf, isSampled, type Job, jobsOf } from './jobs.ts';
import type { SuiteOptions, SuitePattern } from './options.ts';
import { progressKey } from './progress.ts';
import { createShares, onEveryShard } from './shard.ts';

/** @throws HarnessError if the world is not available. An error in a pattern is reported in its finding. */
export async function runSuite(options: SuiteOptions): Promise<SuiteResult> {
  const startedAt = performance.now();
  const { world, baseSeed, seeds, search } = options;
  const patterns = options.patterns.map((chosen) =>
    isSampled(chosen, options) ? { ...chosen, pattern: sampleOf(chosen.pattern, baseSeed) } : chosen,
  );
  const signal = options.signal ?? new AbortController().signal;
  const findings = new Map<FailurePattern, Finding>();
  const reasonOf = ({ target, pattern, unavailable }: SuitePattern) =>
    unavailable ?? skipReason(world, target, pattern);
  const tested = new Set(patterns.filter((one) => reasonOf(one) === undefined).map(({ target }) => target.name));
  for (const suitePattern of patterns) {
    const { target, pattern } = suitePattern;
    const skipped = reasonOf(suitePattern);
    if (skipped === undefined) continue;
    const untested = options.required?.includes(target.name) === true && !tested.has(target.name);
    findings.set(pattern, { ...skippedFinding(suitePattern, world, skipped), ...(untested && { untested }) });
  }
  // A contract lists every pattern of its mechanism.
  for (const finding of findings.values()) if (finding.pattern.contract) options.finding?.(finding);
  const runnable = patterns.filter(({ target, pattern }) => skipReason(world, target, pattern) === undefined);
  // A search is not resumed: a new one on other seeds is just as likely to find a bug.
  const log = world === 'sim' && search === undefined ? createLog(options) : undefined;
  const all: Counts = { done: 0, planned: 0, before: 0 };
  const { shard, overrides = {} } = options;
  const { guided = false, variant = 'both' } = options.flags;
  const planOf = createPlanner(world, overrides, variant);
  const shareOf = createShares(shard, guided);
  const elsewhere: string[] = [];
  const jobs = runnable.flatMap((suitePattern) => {
    const { target, pattern } = suitePattern;
    const plan = planOf(target, pattern);
    if (plan.instead !== undefined) {
      findings.set(
        pattern,
        skippedFinding(suitePattern, world, `under these faults, the same test as ${plan.instead}`),
      );
    }
    const fixedSeeds = isSampled(suitePattern, options) ? seedsOfSample(seeds) : seeds;
    const planned = plan.tests.map(({ test, variants }) => ({
      test,
      variants,
      share:
        test.kind === 'points' || (search && isOpenEnded(test))
          ? onEveryShard
          : shareOf(variants === 'buggy' ? 0 : fixedSeeds),
    }));
    // It has taken its shares, because another shard may be able to run it, and all must count alike.
    if (suitePattern.unavailable !== undefined) return [];
    const local = planned.filter(({ share }) => share.isHome || share.from < share.to);
    if (local.length === 0 && planned.length > 0)
      findings.set(pattern, { ...skippedFinding(suitePattern, world, 'other shards run it'), isElsewhere: true });
    for (const { test } of planned.filter((other) => !local.includes(other))) {
      elsewhere.push(progressKey(pattern.id, test.name));
    }
    return jobsOf(suitePattern, local, options, signal, all, log).map(
      (job): Job => ({ ...job, checkpoint: (runs) => checkpoint(findingSoFar(job, runs, options)) }),
    );
  });
  all.before = all.done;
  const skippedLate = (job: Job, reason: string): Finding => {
    const untested = !runnable.some(
      ({ target, pattern }) => target.name === job.target.name && pattern !== job.pattern,
    );
    return { ...skippedFinding(job, world, reason), ...(untested && { untested }) };
  };
  const finish = (job: Job, runs: TestRuns): void => {
    const result = resultOfJob(job, runs, options);
    job.state.results[job.index] = result;
    if (result.outcome === 'FAIL') checkpoint(findingSoFar(job, runs, options));
    if (--job.state.remaining > 0) return;
    const finding = runs.sweep?.skipped === undefined ? findingOf(job, world) : skippedLate(job, runs.sweep.skipped);
    findings.set(job.pattern, finding);
    options.finding?.(finding);
  };

  const suiteOf = (listed: readonly Finding[], interrupted: boolean): SuiteResult => ({
    ...summaryOf(listed, patterns, options, elsewhere),
    milliseconds: performance.now() - startedAt,
    interrupted,
  });
  const unfinished = new Map<string, Finding>();
  function checkpoint(finding: Finding): void {
    unfinished.set(finding.pattern.id, finding);
    const findingFor = (one: SuitePattern): Finding =>
      findings.get(one.pattern) ?? unfinished.get(one.pattern.id) ?? skippedFinding(one, world, 'it had not ended');
    if (finding.outcome === 'FAIL') options.checkpoint?.(suiteOf(patterns.map(findingFor), true));
  }

  if (world === 'sim') {
    await inSimulator(jobs, options, signal, finish).finally(() => log?.save(true));
    if (!signal.aborted) log?.remove();
  } else await inRealTime(jobs, options, finish);
  return suiteOf(
    patterns.flatMap(({ pattern }) => findings.get(pattern) ?? []),
    signal.aborted,
  );
}

function resultOfJob(job: Job, runs: TestRuns, { shard, flags }: SuiteOptions): TestResult {
  const { repeat = 1, guided = false } = flags;
  const { searched, observed, verified, paired, error, interrupted, buggy, shown } = runs;
  const evidence = {
    verified,
    interrupted,
    ...defined({ searched, observed, paired: paired && withoutFiles(paired), error }),
  };
  const claims = claimsOf(job.pattern, buggy, paired ?? shown);
  const result = resultOf(
    { ...runs, ...defined({ claims }) },
    { ...job, guided, repeated: repeat > 1, isShard: shard !== undefined },
  );
  return shard === undefined ? result : { ...result, evidence };
}

/** The tests of the job's pattern that have ended, and the job itself with these runs. */
function findingSoFar(job: Job, runs: TestRuns, options: SuiteOptions): Finding {
  const others = job.state.results.filter((_, index) => index !== job.index);
  const results = [...others, resultOfJob(job, runs, options)];
  return findingOf({ ...job, state: { ...job.state, results } }, options.world);
}

function summaryOf(
  findings: readonly Finding[],
  patterns: readonly SuitePattern[],
  options: SuiteOptions,
  elsewhere: readonly string[],
): Omit<SuiteResult, 'milliseconds' | 'interrupted'> {
  const { world, baseSeed, seeds, store, version, environment, shard } = options;
  const simulated = new Set(world === 'sim' ? patterns.map(({ target }) => target) : []);
  const coverage = coverageOf(simulated, findings);
  const faultCoverage = faultCoverageOf(simulated, findings);
  return {
    pitchpole: 2,
    id: store.id,
    version,
    world,
    baseSeed,
    seeds,
    findings,
    ...(coverage.length === 0 ? {} : { coverage }),
    ...(faultCoverage.length === 0 ? {} : { faultCoverage }),
    environment,
    asked: askedOf(options),
    ...(shard === undefined ? {} : { shard: { ...shard, elsewhere } }),
  };
}

const skippedFinding = ({ target, pattern }: SuitePattern, world: WorldKind, skipped: string): Finding => ({
  pattern,
  target: target.name,
  world,
  outcome: 'SKIPPED',
  tests: [],
  milliseconds: 0,
  skipped,
});

/** Why a pattern cannot be run, if it cannot. */
function skipReason(world: WorldKind, target: Target, pattern: FailurePattern): string | undefined {
  const worlds = pattern.worlds.filter((kind) => target.worlds.includes(kind));
  if (!worlds.includes(world)) return `runs only in ${worlds.join(' and ')}`;
  if (testsOf(pattern).length > 0) return undefined;
  const { notCheckable, skipped = [] } = pattern.contract ?? {};
  return notCheckable ?? skipped[0]?.because ?? 'has no flaws or controls';
}
