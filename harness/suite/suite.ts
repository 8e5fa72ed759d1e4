/**
 * A whole suite: patterns, their flaws, two variants, many seeds. In the simulator over all cores, in containers a few at a
 * time.
 *
 * It does not print and does not decide an exit code. Whoever called is told of progress and of each
 * finding as it is made, and is given them all at the end, also after an interruption.
 */

import type { Finding, FlawFinding, Shard, SuiteResult } from '../core/model/finding.ts';
import { worstStatus } from '../core/model/finding.ts';
import type { FailurePattern, Flaw, Target } from '../core/model/target.ts';
import type { WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import type { RunStore } from '../histories/store.ts';
import type { Registry } from '../run/registry.ts';
import type { WorldFactory } from '../run/run.ts';
import { flawsOf, isPlanned, judgedUnder, type Overrides, type VariantName } from '../run/run-config.ts';
import { isSabotaged } from '../run/sabotage.ts';
import { type ExamineOptions, examine } from './examine.ts';
import { examineLive } from './examine-live.ts';
import { createPlanner, type Plan } from './repeats.ts';
import { type FlawRuns, findingOfFlaw } from './results/flaw-finding.ts';
import { createProgressFile, type FlawProgress, lengthOf, type Progress, progressKey } from './results/progress.ts';
import { coverageOf } from './search/coverage.ts';
import { createShares, doneByOthers, type Share } from './shard.ts';
import { sharingRuns } from './shared-runs.ts';
import { inLanes, inLanesByWeight } from './workers/lanes.ts';
import { createPool, defaultWorkers } from './workers/pool.ts';

interface SuitePattern {
  readonly target: Target;
  readonly pattern: FailurePattern;
}

/** How far one pattern is: runs of both variants over all its flaws. */
export interface SuiteProgress {
  readonly pattern: string;
  readonly done: number;
  /** Grows while the flawed variant is searched: nobody knows beforehand how long that takes. */
  readonly planned: number;
  readonly doing?: string;
  /** The whole suite, with what is not begun yet. */
  readonly all: {
    readonly done: number;
    readonly planned: number;
    /** Of those that are done: by a run that was stopped and is gone on with. */
    readonly before: number;
  };
}

export interface SuiteOptions {
  readonly patterns: readonly SuitePattern[];
  readonly world: WorldKind;
  readonly baseSeed: number;
  /** Seeds of the fixed variant. */
  readonly seeds: number;
  readonly twins?: 'both' | VariantName;
  readonly overrides?: Overrides;
  /** Where histories go; `result.json` is the caller's, who may know more. */
  readonly store: RunStore;
  readonly registry: Registry;
  /** Address of a module that exports `targets`, `workloads` and `nemeses`, for worker threads to import. */
  readonly registryUrl: string;
  /** Threads; 0 for none, as many as there are cores where nothing is said. Simulator only. */
  readonly workers?: number;
  /** Makes the worlds of containers, where the defaults of `createDockerWorld` will not do, and those of programs. */
  readonly createDockerWorld?: WorldFactory;
  /** Containers: how many runs at a time (2). */
  readonly parallel?: number;
  /**
   * How many seeds the flawed variant gets at most: by default five for each of the fixed one's, at least 200; as many as that one under
   * faults or load that a person chose; in containers 8.
   */
  readonly tries?: number;
  /** Runs that come by something new have children (`corpus.ts`). Simulator only. */
  readonly guided?: boolean;
  /** Containers: how often each seed of the fixed variant is run (1). */
  readonly repeat?: number;
  /** Only this part of it, while other machines do the rest (`merge.ts`). */
  readonly shard?: Shard;
  /** Goes on where this one was stopped, whose seeds are not run again; the rest of the options must be its own. Simulator only. */
  readonly resume?: Progress;
  readonly signal?: AbortSignal;
  readonly version: string;
  readonly environment: Readonly<Record<string, string>>;
  progress?(progress: SuiteProgress): void;
  finding?(finding: Finding): void;
}

/** @throws HarnessError where the world cannot be had at all; what a pattern does wrong is in its finding. */
export async function runSuite(options: SuiteOptions): Promise<SuiteResult> {
  const began = performance.now();
  const { patterns, world, baseSeed, seeds, store, version, environment } = options;
  const signal = options.signal ?? new AbortController().signal;
  const findings = new Map<FailurePattern, Finding>();
  const here: SuitePattern[] = [];
  for (const suitePattern of patterns) {
    const { target, pattern } = suitePattern;
    const skipped = whyNot(world, target, pattern);
    if (skipped === undefined) here.push(suitePattern);
    else findings.set(pattern, skippedFinding(suitePattern, world, skipped));
  }
  const log = world === 'sim' ? createLog(options) : undefined;
  const all: Counts = { done: 0, planned: 0, before: 0 };
  const { shard, guided = false, overrides = {}, twins = 'both' } = options;
  const planOf = createPlanner(world, overrides, twins);
  const shareOf = createShares(shard, guided);
  const elsewhere: string[] = [];
  const jobs = here.flatMap((suitePattern) => {
    const { target, pattern } = suitePattern;
    const plan = planOf(target, pattern);
    if (plan.instead !== undefined) {
      findings.set(
        pattern,
        skippedFinding(suitePattern, world, `under these faults it is the same test as ${plan.instead}`),
      );
    }
    const planned = plan.flaws.map((one) => ({ ...one, share: shareOf(one.twins === 'flawed' ? 0 : seeds) }));
    const mine = planned.filter(({ share }) => share.isHome || share.from < share.to);
    if (mine.length === 0 && planned.length > 0)
      findings.set(pattern, skippedFinding(suitePattern, world, doneByOthers));
    for (const { flaw } of planned.filter((one) => !mine.includes(one))) {
      elsewhere.push(progressKey(pattern.id, flaw.name));
    }
    return jobsOf(suitePattern, mine, options, signal, all, log);
  });
  all.before = all.done;
  const finish = (job: Job, runs: FlawRuns): void => {
    const { searched, acquitted, crashed, interrupted } = runs;
    const evidence = { searched, acquitted, interrupted, ...defined({ crashed }) };
    const made = findingOfFlaw(runs, { ...job, world, repeated: (options.repeat ?? 1) > 1 });
    job.report.flaws[job.place] = shard === undefined ? made : { ...made, evidence };
    if (--job.report.left > 0) return;
    const finding = findingOf(job, world);
    findings.set(job.pattern, finding);
    options.finding?.(finding);
  };

  if (world === 'sim') {
    await inSimulator(jobs, options, signal, finish).finally(() => log?.save(true));
    if (!signal.aborted) log?.remove();
  } else await inContainers(jobs, options, finish);
  const told = patterns.flatMap(({ pattern }) => findings.get(pattern) ?? []);
  const coverage = world === 'sim' ? coverageOf(new Set(patterns.map(({ target }) => target)), told) : [];
  return {
    id: store.id,
    version,
    world,
    baseSeed,
    seeds,
    findings: told,
    ...(coverage.length === 0 ? {} : { coverage }),
    milliseconds: performance.now() - began,
    interrupted: signal.aborted,
    environment,
    asked: { twins, guided, overrides },
    ...(shard === undefined ? {} : { shard: { ...shard, elsewhere } }),
  };
}

const skippedFinding = ({ target, pattern }: SuitePattern, world: WorldKind, skipped: string): Finding => ({
  ...{ pattern, target: target.name, world, status: 'unknown', flaws: [], milliseconds: 0 },
  skipped,
});

/** Why a pattern is not run here at all. */
function whyNot(world: WorldKind, target: Target, pattern: FailurePattern): string | undefined {
  const worlds = pattern.worlds.filter((one) => target.worlds.includes(one));
  if (!worlds.includes(world)) return `it runs in ${worlds.join(' and ')} only`;
  return flawsOf(pattern).length === 0 ? 'it has neither flaws nor controls yet' : undefined;
}

/** One flaw to be examined; all flaws of a pattern share its report. */
interface Job extends ExamineOptions {
  readonly place: number;
  readonly report: Report;
  doing(what: string): void;
}

interface Report {
  readonly flaws: FlawFinding[];
  left: number;
  began?: number;
}

type Counts = { -readonly [K in keyof SuiteProgress['all']]: number };

/** What is known of each flaw, and its file. */
interface Log {
  readonly flaws: Record<string, FlawProgress>;
  save(now?: boolean): void;
  remove(): void;
}

function createLog({ store, version, baseSeed, seeds, patterns, shard, ...options }: SuiteOptions): Log {
  const { twins = 'both', overrides = {}, guided = false, resume } = options;
  const file = createProgressFile(store.folder);
  const flaws = { ...resume?.flaws };
  const ids = patterns.map(({ pattern }) => pattern.id);
  const about = { version, baseSeed, seeds, twins, overrides, breed: guided, patterns: ids };
  const sabotage = patterns.some(({ pattern }) => isSabotaged(pattern)) || undefined;
  const save = (now?: boolean): void =>
    store.write(() => file.save({ ...about, ...defined({ shard, sabotage }), flaws }, now));
  return { flaws, save, remove: file.remove };
}

function jobsOf(
  { target, pattern }: SuitePattern,
  plan: readonly (Plan['flaws'][number] & { readonly share: Share })[],
  options: SuiteOptions,
  signal: AbortSignal,
  all: Counts,
  log: Log | undefined,
): Job[] {
  const { world, baseSeed, seeds, store, overrides = {}, guided = false, repeat = 1 } = options;
  // A flaw is sure to show sooner or later only under the faults that were aimed at it.
  const most = isPlanned(overrides) ? Math.max(200, 5 * seeds) : seeds;
  const tries = options.tries ?? (world === 'docker' ? 8 : most);
  const jobs = plan.map((one) => ({ ...one, flaw: judgedUnder(overrides, one.flaw) }));
  const flaws = jobs.map(({ flaw }) => flaw);
  const report: Report = { flaws: [], left: flaws.length };
  const known = (flaw: Flaw): FlawProgress | undefined => log?.flaws[progressKey(pattern.id, flaw.name)];
  const beforeOf = (flaw: Flaw): Pick<ExamineOptions, 'before'> => {
    const before = known(flaw);
    return before === undefined ? {} : { before };
  };
  const searchedBefore = sumOf(flaws.map((flaw) => known(flaw)?.searched.tried ?? 0));
  let done = searchedBefore + sumOf(flaws.map((flaw) => lengthOf(known(flaw)?.done ?? [])));
  let planned = searchedBefore + sumOf(jobs.map(({ share }) => (share.to - share.from) * repeat));
  all.done += done;
  all.planned += planned;
  const tell = (doing?: string): void =>
    options.progress?.({
      ...{ pattern: pattern.id, done, planned, all: { ...all } },
      ...defined({ doing }),
    });
  return jobs.map(({ flaw, twins, share }, place) => ({
    ...beforeOf(flaw),
    ...{ target, pattern, flaw, twins, share, baseSeed, seeds, tries, overrides, guided, store, signal },
    ...{ place, report, crashes: place === 0 },
    keep(progress) {
      if (log === undefined) return;
      log.flaws[progressKey(pattern.id, flaw.name)] = progress;
      log.save();
    },
    doing: tell,
    tick(twin, runs) {
      done += runs;
      all.done += runs;
      if (twin === 'flawed') planned += runs;
      if (twin === 'flawed') all.planned += runs;
      tell(`${flaw.name}: ${twin} variant`);
    },
  }));
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);

function findingOf({ pattern, target, report }: Job, world: WorldKind): Finding {
  return {
    pattern,
    target: target.name,
    world,
    status: worstStatus(report.flaws.map(({ status }) => status)),
    flaws: report.flaws,
    milliseconds: performance.now() - (report.began ?? performance.now()),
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
  const { registry, registryUrl, workers = defaultWorkers() } = options;
  const tested = jobs.filter(({ twins }) => twins !== 'flawed');
  const pool = sharingRuns(createPool({ workers, registryUrl, registry }), tested, options.overrides ?? {});
  // Nothing real is at stake in the simulator: an interruption may stop runs where they are.
  const stop = (): void => void pool.close();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  try {
    // One more than there are threads, so that none is idle while the last batch of a flaw is under way.
    await inLanes(jobs, pool.width + 1, targetOf, async (job) => {
      job.report.began ??= performance.now();
      finish(job, await examine(pool, job));
    });
  } finally {
    signal.removeEventListener('abort', stop);
    await pool.close();
  }
}

async function inContainers(jobs: readonly Job[], options: SuiteOptions, finish: Finish): Promise<void> {
  const { world, registry, parallel = 2, createDockerWorld, repeat = 1 } = options;
  const createWorld = createDockerWorld === undefined ? {} : { createWorld: createDockerWorld };
  const isHeavy = ({ target }: Job): boolean => target.system?.isHeavy === true;
  await inLanesByWeight(jobs, parallel, isHeavy, async (job) => {
    job.report.began ??= performance.now();
    finish(job, await examineLive({ ...job, world, repeat, registries: registry, ...createWorld }));
  });
}
