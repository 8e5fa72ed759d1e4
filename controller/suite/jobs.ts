/** Turns the tests of a pattern into jobs, which count their runs and save their progress. */

import { sum } from 'es-toolkit';
import type { Asked } from '../../harness/core/model/finding.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { worstOutcome } from '../../harness/core/test/outcome.ts';
import { isResized, mustPass } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { Share } from '../../harness/loop/job.ts';
import { noneVerified } from '../../harness/loop/results/runs.ts';
import { lengthOf } from '../../harness/loop/seeds/intervals.ts';
import { isPlanned, withKnown } from '../../harness/run/run-config.ts';
import { testUnder } from '../../targets/catalogue/find-test.ts';
import type { CatalogueJob, TestProgress } from '../../targets/catalogue/job.ts';
import { withoutPlans } from '../../targets/catalogue/matrix/fault-matrix.ts';
import { spareSeedsOfSample } from '../../targets/catalogue/matrix/sample.ts';
import type { PlannedTest } from '../../targets/catalogue/pairs/repeats.ts';
import type { Finding, TestResult } from '../../targets/catalogue/results.ts';
import { isSabotaged } from '../../targets/catalogue/sabotage.ts';
import { testsOf, variantLabel } from '../../targets/catalogue/tests.ts';
import type { SuiteOptions, SuitePattern, SuiteProgress } from './options.ts';
import { createProgressFile, progressKey } from './progress.ts';

/** One test to run, with its buggy variant if it has one. All jobs of a pattern share one `PatternState`. */
export interface Job extends CatalogueJob {
  readonly index: number;
  readonly state: PatternState;
}

interface PatternState {
  readonly results: TestResult[];
  remaining: number;
  startedAt?: number;
}

export type Counts = { -readonly [K in keyof SuiteProgress['all']]: number };

/** The progress of each test, and the file that stores it. */
interface ProgressLog {
  readonly tests: Record<string, TestProgress>;
  save(now?: boolean): void;
  remove(): void;
}

/** The options that decide which runs a suite makes, besides its patterns and seeds. */
export function askedOf({ flags, overrides = {}, search }: SuiteOptions): Asked {
  const { variant = 'both', guided = false } = flags;
  return {
    ...(variant !== 'both' && { only: variant }),
    guided,
    overrides,
    ...(search?.kind === 'timed' && { search: search.time }),
  };
}

export function createLog(options: SuiteOptions): ProgressLog {
  const { store, version, baseSeed, seeds, patterns, shard, resume } = options;
  const { scenario } = options.flags;
  const file = createProgressFile(store.folder);
  const tests = { ...resume?.tests };
  const header = {
    pitchpole: 2 as const,
    version,
    baseSeed,
    seeds,
    ...askedOf(options),
    patterns: patterns.map(({ pattern }) => pattern.id),
    ...(patterns.some(({ pattern }) => isResized(pattern)) && { isResized: true }),
    brief: resume?.brief ?? patterns.filter(({ brief }) => brief).map(({ pattern }) => pattern.id),
  };
  const sabotage = patterns.some(({ pattern }) => isSabotaged(pattern)) || undefined;
  const save = (now?: boolean): void =>
    store.write(() => file.save({ ...header, ...defined({ shard, sabotage, scenario }), tests }, now));
  return { tests, save, remove: file.remove };
}

const noProgress: TestProgress = { verified: noneVerified, done: [] };

export function jobsOf(
  suitePattern: SuitePattern,
  plan: readonly (PlannedTest & { readonly share: Share })[],
  options: SuiteOptions,
  signal: AbortSignal,
  all: Counts,
  log: ProgressLog | undefined,
): Job[] {
  const { target, pattern } = suitePattern;
  const { world, baseSeed, seeds, store, overrides = {}, flags, shard = { index: 1, of: 1 } } = options;
  const { repeat = 1 } = flags;
  // Only the pattern's own faults are certain to trigger a flaw eventually.
  const defaultTries = isPlanned(overrides) ? Math.max(200, 5 * seeds) : seeds;
  const tries = options.tries ?? (world === 'docker' ? 8 : defaultTries);
  const known = options.knownOf?.(pattern.id);
  const state: PatternState = { results: [], remaining: plan.length };
  const progressOf = (name: string): TestProgress => log?.tests[progressKey(pattern.id, name)] ?? noProgress;
  const saved = plan.map(({ test }) => progressOf(test.name));
  const searchedBefore = sum(saved.map(({ searched }) => searched?.tried ?? 0));
  let done = searchedBefore + sum(saved.map((progress) => lengthOf(progress.done)));
  let planned = searchedBefore + sum(plan.map(({ share }) => (share.to - share.from) * repeat));
  all.done += done;
  all.planned += planned;
  const notify = (news: Pick<SuiteProgress, 'doing' | 'isStep' | 'isMidRun' | 'failure' | 'at'>): void =>
    options.progress?.({ pattern: pattern.id, done, planned, all: { ...all }, ...news });
  return plan.map(({ test, variants, share }, index) => ({
    target,
    pattern,
    test: testUnder(overrides, test),
    variants,
    share,
    baseSeed,
    seeds,
    tries,
    overrides: withKnown(test, overrides, known),
    flags,
    world,
    shard,
    registries: options.registry,
    createWorld: options.createDockerWorld,
    store,
    signal,
    errors: [],
    known,
    // One service must not take the results of the others with it.
    mayRefuse: !isSystem(target) || options.patterns.every((other) => other.target.name === target.name),
    index,
    state,
    isFirst: test.name === testsOf(pattern)[0]?.name,
    crashes: index === 0 && pattern.isGenerated !== true,
    brief: isBrief(suitePattern, options),
    // A shard does not know the results of the others.
    spareSeeds: isSampled(suitePattern, options) && options.shard === undefined ? spareSeedsOfSample : 0,
    progress: () => progressOf(test.name),
    save(update) {
      if (log === undefined) return;
      log.tests[progressKey(pattern.id, test.name)] = { ...progressOf(test.name), ...update };
      log.save();
    },
    doing: (doing, isStep) => notify({ doing, ...defined({ isStep }) }),
    heartbeat: (doing) => notify({ doing, isMidRun: true }),
    searching: (doing) => notify({ doing, isStep: false }),
    announce: (failure, at) => notify({ doing: 'failed', failure, ...defined({ at }) }),
    tick(ran, runs) {
      const unplanned = mustPass(ran) ? Math.max(0, done + runs - planned) : runs;
      done += runs;
      all.done += runs;
      planned += unplanned;
      all.planned += unplanned;
      notify({ doing: [ran.name, variantLabel(ran)].filter((part) => part !== undefined).join(': ') });
    },
  }));
}

const isBrief = ({ pattern, brief = false }: SuitePattern, { resume }: SuiteOptions): boolean =>
  resume?.brief?.includes(pattern.id) ?? brief;

export const isSampled = (chosen: SuitePattern, options: SuiteOptions): boolean =>
  chosen.pattern.isGenerated === true && isBrief(chosen, options);

export function findingOf({ pattern, target, state }: Job, world: WorldKind): Finding {
  return {
    pattern: withoutPlans(pattern),
    target: target.name,
    world,
    outcome: worstOutcome(state.results.map(({ outcome }) => outcome)),
    tests: state.results,
    milliseconds: performance.now() - (state.startedAt ?? performance.now()),
  };
}
