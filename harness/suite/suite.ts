/**
 * Runs a suite: patterns, their flaws, two variants and many seeds. The simulator uses all cores; real worlds run a few
 * clusters at a time.
 *
 * It prints nothing and sets no exit code. The caller is notified of progress and of each finding, and receives all findings
 * at the end, even after an interruption.
 */

import { faultCoverageOf } from '../core/matrix/fault-coverage.ts';
import { withoutPlans } from '../core/matrix/fault-matrix.ts';
import type { Finding, FlawFinding, Shard, SuiteResult } from '../core/model/finding.ts';
import { worstStatus } from '../core/model/finding.ts';
import type { FailurePattern, Flaw, Target } from '../core/model/target.ts';
import type { WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import type { RunStore } from '../histories/store.ts';
import type { Registry } from '../run/registry.ts';
import type { WorldFactory } from '../run/run.ts';
import {
  flawsOf,
  flawUnder,
  isPlanned,
  type Overrides,
  storedOverrides,
  type VariantName,
  variantLabel,
} from '../run/run-config.ts';
import { isSabotaged } from '../run/sabotage.ts';
import { examine, type Runner } from './examine.ts';
import { createPlanner, type Plan } from './repeats.ts';
import { type FlawRuns, findingOfFlaw } from './results/flaw-finding.ts';
import { createProgressFile, type FlawProgress, lengthOf, type Progress, progressKey } from './results/progress.ts';
import { createLiveRunner } from './runners/live-runner.ts';
import { createServiceRunners } from './runners/service-runner.ts';
import type { SimOptions } from './runners/session.ts';
import { createSimRunner } from './runners/sim-runner.ts';
import { coverageOf } from './search/coverage.ts';
import { sampleOf, seedsOfSample } from './search/matrix-sample.ts';
import { createShares, doneByOthers, type Share } from './shard.ts';
import { sharingRuns } from './shared-runs.ts';
import { inLanes, inLanesByWeight } from './workers/lanes.ts';
import { createPool, defaultWorkers } from './workers/pool.ts';

export interface SuitePattern {
  readonly target: Target;
  readonly pattern: FailurePattern;
  /** Spends less time on presenting expected results (`SimOptions.brief`). Simulator only. */
  readonly brief?: boolean;
}

/** The progress of one pattern, in runs of both variants of all its flaws. */
export interface SuiteProgress {
  readonly pattern: string;
  readonly done: number;
  /** Grows during the search of the buggy variant, whose length is not known in advance. */
  readonly planned: number;
  readonly doing?: string;
  /** A failure that has just been found in a simulated service. Its finding follows once it is shrunk. */
  readonly failure?: string;
  /** The whole suite, including patterns that have not started. */
  readonly all: {
    readonly done: number;
    readonly planned: number;
    /** The runs that were done before the suite was resumed. */
    readonly before: number;
  };
}

export interface SuiteOptions {
  readonly patterns: readonly SuitePattern[];
  readonly world: WorldKind;
  readonly baseSeed: number;
  /** The number of seeds for the fixed variant. */
  readonly seeds: number;
  readonly variants?: 'both' | VariantName;
  readonly overrides?: Overrides;
  /** Receives the histories. The caller writes `result.json`, because it may add to the result. */
  readonly store: RunStore;
  readonly registry: Registry;
  /** The URL of a module that exports `targets`, `workloads` and `nemeses`. Worker threads import it. */
  readonly registryUrl: string;
  /** The number of worker threads, or 0 for none. Simulator only. Default: the number of cores. */
  readonly workers?: number;
  /** Creates Docker worlds with non-default options, or process worlds. */
  readonly createDockerWorld?: WorldFactory;
  /** The number of concurrent runs outside the simulator. Default: 2. */
  readonly parallel?: number;
  /**
   * The maximum number of seeds for the buggy variant. Default: 8 in Docker; otherwise 5 times `seeds` and at least 200, or
   * just `seeds` under custom faults or load.
   */
  readonly tries?: number;
  /** Mutates the schedules of runs that reach new paths (`corpus.ts`). Simulator only. */
  readonly guided?: boolean;
  /** Once a test of a service has failed, its tests run no further seeds after their first. Simulator only. Default: false. */
  readonly stopAtFailure?: boolean;
  /** Shrinks a service's failure before its other tests have begun, for a caller that stops at the first failure. Default: false. */
  readonly shrinkFirst?: boolean;
  /** How often each seed of the fixed variant is run outside the simulator. Default: 1. */
  readonly repeat?: number;
  /** Runs only this shard (`merge.ts`). */
  readonly shard?: Shard;
  /** Continues an interrupted suite without repeating its seeds. The other options must match. Simulator only. */
  readonly resume?: Progress;
  readonly signal?: AbortSignal;
  readonly version: string;
  readonly environment: Readonly<Record<string, string>>;
  progress?(progress: SuiteProgress): void;
  finding?(finding: Finding): void;
}

/** @throws HarnessError if the world is not available. An error in a pattern is reported in its finding. */
export async function runSuite(options: SuiteOptions): Promise<SuiteResult> {
  const startedAt = performance.now();
  const { world, baseSeed, seeds, store, version, environment } = options;
  const patterns = options.patterns.map((chosen) =>
    isSampled(chosen, options) ? { ...chosen, pattern: sampleOf(chosen.pattern, baseSeed) } : chosen,
  );
  const signal = options.signal ?? new AbortController().signal;
  const findings = new Map<FailurePattern, Finding>();
  const runnable: SuitePattern[] = [];
  for (const suitePattern of patterns) {
    const { target, pattern } = suitePattern;
    const skipped = skipReason(world, target, pattern);
    if (skipped === undefined) runnable.push(suitePattern);
    else findings.set(pattern, skippedFinding(suitePattern, world, skipped));
  }
  const log = world === 'sim' ? createLog(options) : undefined;
  const all: Counts = { done: 0, planned: 0, before: 0 };
  const { shard, guided = false, overrides = {}, variants = 'both' } = options;
  const planOf = createPlanner(world, overrides, variants);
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
    const planned = plan.flaws.map((test) => ({
      ...test,
      share: shareOf(test.variants === 'flawed' ? 0 : fixedSeeds),
    }));
    const local = planned.filter(({ share }) => share.isHome || share.from < share.to);
    if (local.length === 0 && planned.length > 0)
      findings.set(pattern, skippedFinding(suitePattern, world, doneByOthers));
    for (const { flaw } of planned.filter((test) => !local.includes(test))) {
      elsewhere.push(progressKey(pattern.id, flaw.name));
    }
    return jobsOf(suitePattern, local, options, signal, all, log);
  });
  all.before = all.done;
  const finish = (job: Job, runs: FlawRuns): void => {
    const { searched, acquitted, paired, crashed, crashedIn, interrupted } = runs;
    const evidence = { searched, acquitted, interrupted, ...defined({ paired, crashed, crashedIn }) };
    const found = findingOfFlaw(runs, { ...job, world, repeated: (options.repeat ?? 1) > 1 });
    job.state.flaws[job.index] = shard === undefined ? found : { ...found, evidence };
    if (--job.state.remaining > 0) return;
    const finding = findingOf(job, world);
    findings.set(job.pattern, finding);
    options.finding?.(finding);
  };

  if (world === 'sim') {
    await inSimulator(jobs, options, signal, finish).finally(() => log?.save(true));
    if (!signal.aborted) log?.remove();
  } else await inRealTime(jobs, options, finish);
  const ordered = patterns.flatMap(({ pattern }) => findings.get(pattern) ?? []);
  const simulated = new Set(world === 'sim' ? patterns.map(({ target }) => target) : []);
  const coverage = coverageOf(simulated, ordered);
  const faultCoverage = faultCoverageOf(simulated, ordered);
  return {
    id: store.id,
    version,
    world,
    baseSeed,
    seeds,
    findings: ordered,
    ...(coverage.length === 0 ? {} : { coverage }),
    ...(faultCoverage.length === 0 ? {} : { faultCoverage }),
    milliseconds: performance.now() - startedAt,
    interrupted: signal.aborted,
    environment,
    asked: { twins: variants, guided, overrides: storedOverrides(overrides) },
    ...(shard === undefined ? {} : { shard: { ...shard, elsewhere } }),
  };
}

const skippedFinding = ({ target, pattern }: SuitePattern, world: WorldKind, skipped: string): Finding => ({
  pattern,
  target: target.name,
  world,
  status: 'unknown',
  flaws: [],
  milliseconds: 0,
  skipped,
});

/** Why a pattern cannot be run, if it cannot. */
function skipReason(world: WorldKind, target: Target, pattern: FailurePattern): string | undefined {
  const worlds = pattern.worlds.filter((kind) => target.worlds.includes(kind));
  if (!worlds.includes(world)) return `runs only in ${worlds.join(' and ')}`;
  return flawsOf(pattern).length === 0 ? 'has no flaws or controls' : undefined;
}

/** One flaw to test. All flaws of a pattern share one `PatternState`. */
interface Job extends SimOptions {
  readonly index: number;
  readonly state: PatternState;
}

interface PatternState {
  readonly flaws: FlawFinding[];
  remaining: number;
  startedAt?: number;
}

type Counts = { -readonly [K in keyof SuiteProgress['all']]: number };

/** The progress of each flaw, and the file that stores it. */
interface ProgressLog {
  readonly flaws: Record<string, FlawProgress>;
  save(now?: boolean): void;
  remove(): void;
}

function createLog({ store, version, baseSeed, seeds, patterns, shard, ...options }: SuiteOptions): ProgressLog {
  const { variants = 'both', overrides = {}, guided = false, resume } = options;
  const file = createProgressFile(store.folder);
  const flaws = { ...resume?.flaws };
  const ids = patterns.map(({ pattern }) => pattern.id);
  const header = {
    version,
    baseSeed,
    seeds,
    twins: variants,
    overrides: storedOverrides(overrides),
    breed: guided,
    patterns: ids,
    brief: resume?.brief ?? patterns.filter(({ brief }) => brief).map(({ pattern }) => pattern.id),
  };
  const sabotage = patterns.some(({ pattern }) => isSabotaged(pattern)) || undefined;
  const save = (now?: boolean): void =>
    store.write(() => file.save({ ...header, ...defined({ shard, sabotage }), flaws }, now));
  return { flaws, save, remove: file.remove };
}

function jobsOf(
  suitePattern: SuitePattern,
  plan: readonly (Plan['flaws'][number] & { readonly share: Share })[],
  options: SuiteOptions,
  signal: AbortSignal,
  all: Counts,
  log: ProgressLog | undefined,
): Job[] {
  const { target, pattern } = suitePattern;
  const { world, baseSeed, seeds, store, overrides = {}, guided = false, repeat = 1 } = options;
  // Only the pattern's own faults are certain to trigger the flaw eventually.
  const defaultTries = isPlanned(overrides) ? Math.max(200, 5 * seeds) : seeds;
  const tries = options.tries ?? (world === 'docker' ? 8 : defaultTries);
  const jobs = plan.map((test) => ({ ...test, flaw: flawUnder(overrides, test.flaw) }));
  const flaws = jobs.map(({ flaw }) => flaw);
  const state: PatternState = { flaws: [], remaining: flaws.length };
  const savedProgress = (flaw: Flaw): FlawProgress | undefined => log?.flaws[progressKey(pattern.id, flaw.name)];
  const searchedBefore = sumOf(flaws.map((flaw) => savedProgress(flaw)?.searched.tried ?? 0));
  let done = searchedBefore + sumOf(flaws.map((flaw) => lengthOf(savedProgress(flaw)?.done ?? [])));
  let planned = searchedBefore + sumOf(jobs.map(({ share }) => (share.to - share.from) * repeat));
  all.done += done;
  all.planned += planned;
  const notify = (doing?: string, failure?: string): void =>
    options.progress?.({
      pattern: pattern.id,
      done,
      planned,
      all: { ...all },
      ...defined({ doing, failure }),
    });
  return jobs.map(({ flaw, variants, share }, index) => ({
    ...defined({ resume: savedProgress(flaw) }),
    target,
    pattern,
    flaw,
    variants,
    share,
    baseSeed,
    seeds,
    tries,
    overrides,
    guided,
    store,
    signal,
    index,
    state,
    isFirst: flaw.name === flawsOf(pattern)[0]?.name,
    crashes: index === 0 && pattern.isGenerated !== true,
    brief: isBrief(suitePattern, options),
    save(progress) {
      if (log === undefined) return;
      log.flaws[progressKey(pattern.id, flaw.name)] = progress;
      log.save();
    },
    doing: notify,
    announce: (failure) => notify('failed', failure),
    tick(variant, runs) {
      done += runs;
      all.done += runs;
      if (variant === 'flawed') planned += runs;
      if (variant === 'flawed') all.planned += runs;
      notify([flaw.name, variantLabel(flaw, variant)].filter((part) => part !== undefined).join(': '));
    },
  }));
}

const isBrief = ({ pattern, brief = false }: SuitePattern, { resume }: SuiteOptions): boolean =>
  resume?.brief?.includes(pattern.id) ?? brief;

const isSampled = (chosen: SuitePattern, options: SuiteOptions): boolean =>
  chosen.pattern.isGenerated === true && isBrief(chosen, options);

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);

function findingOf({ pattern, target, state }: Job, world: WorldKind): Finding {
  return {
    pattern: withoutPlans(pattern),
    target: target.name,
    world,
    status: worstStatus(state.flaws.map(({ status }) => status)),
    flaws: state.flaws,
    milliseconds: performance.now() - (state.startedAt ?? performance.now()),
  };
}

const targetOf = ({ target }: Job): Target => target;

type Finish = (job: Job, runs: FlawRuns) => void;

async function inSimulator(
  jobs: readonly Job[],
  options: SuiteOptions,
  signal: AbortSignal,
  finish: Finish,
): Promise<void> {
  if (jobs.length === 0) return;
  const { registry, registryUrl, workers = defaultWorkers(), stopAtFailure = false, shrinkFirst = false } = options;
  // Runs without faults are the shortest, and their failures the easiest to understand.
  const hasFaults = ({ flaw }: Job): number => Math.sign(flaw.scenario.faults.length);
  const services = jobs.filter(({ target }) => target.system !== undefined).sort((a, b) => hasFaults(a) - hasFaults(b));
  const others = jobs.filter((job) => !services.includes(job));
  const tested = others.filter(({ variants }) => variants !== 'flawed');
  const pool = sharingRuns(createPool({ workers, registryUrl, registry }), tested, options.overrides ?? {});
  // Simulated runs hold no real resources, so an interruption can stop them immediately.
  const stop = (): void => void pool.close();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  const test = async (job: Job, runner: Runner): Promise<void> => {
    job.state.startedAt ??= performance.now();
    finish(job, await examine(runner, job));
  };
  try {
    // One more lane than threads, so that no thread idles during the last batch of a flaw.
    await inLanes(others, pool.width + 1, targetOf, (job) => test(job, createSimRunner(pool, job)));
    // The tests of services take turns seed by seed, so they all begin at once.
    const createServiceRunner = createServiceRunners(pool, { stopAtFailure, shrinkFirst });
    await Promise.all(services.map((job) => test(job, createServiceRunner(job))));
  } finally {
    signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

async function inRealTime(jobs: readonly Job[], options: SuiteOptions, finish: Finish): Promise<void> {
  const { world, registry, parallel = 2, createDockerWorld, repeat = 1 } = options;
  const createWorld = defined({ createWorld: createDockerWorld });
  const isHeavy = ({ target }: Job): boolean => target.system?.isHeavy === true;
  await inLanesByWeight(jobs, parallel, isHeavy, async (job) => {
    job.state.startedAt ??= performance.now();
    const runner = createLiveRunner({ ...job, world, repeat, registries: registry, ...createWorld });
    finish(job, await examine(runner, job));
  });
}
