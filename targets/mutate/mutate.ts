/**
 * Mutation testing of node code: measures how many small bugs a target's patterns detect.
 *
 * One build contains all mutants. Coverage of the unmodified code shows which runs each mutant can affect, and the most
 * promising of those are repeated with the mutant until one fails. All runs are seeded, so the score is reproducible.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { seedOf } from '../../harness/run/run-config.ts';
import type { NamedTest } from '../catalogue/find-test.ts';
import type { Target } from '../catalogue/flaws.ts';
import { isSameSetup, type Setup, setupOf } from '../catalogue/pairs/repeats.ts';
import { testsOf } from '../catalogue/tests.ts';
import { bundle, type Entry } from './build.ts';
import { type BuildName, instrument, type MarkedMutant } from './instrument.ts';
import { createMutantPool, type MutantPool, StuckError } from './pool.ts';
import { type CoveredRun, type Reached, reachedBy } from './reach.ts';
import { breakdownOf, inOrderOfInterest, isFound, type MutantResult, type MutationResult } from './results.ts';
import type { Attempted } from './runner.ts';
import type { Outcome } from './tally.ts';

export interface MutateOptions {
  readonly target: Target;
  readonly version: string;
  readonly entry: Entry;
  /** Whether to mutate a file of the build, given its absolute path. */
  includesFile(file: string): boolean;
  /** The name under which a file is reported. */
  displayName(file: string): string;
  /** Whether to test a mutant. Default: all are tested. */
  includesMutant?(mutant: MarkedMutant): boolean;
  /** The URL of a module that exports `registryOf`. */
  readonly registryUrl: string;
  readonly workers: number;
  readonly baseSeed: number;
  /** The number of seeds per scenario. */
  readonly seeds: number;
  /** The maximum number of runs per mutant. Default: 30, or two per scenario if that is more. */
  readonly tries?: number;
  /** In milliseconds. Default: no limit. */
  readonly timeLimit?: number;
  readonly signal?: AbortSignal;
  progress?(progress: MutateProgress): void;
}

export interface MutateProgress {
  readonly phase: 'coverage' | 'mutants';
  readonly done: number;
  readonly planned: number;
  readonly found: number;
}

export async function mutate(options: MutateOptions): Promise<MutationResult> {
  const { target, version, entry, baseSeed, workers, registryUrl, displayName, includesMutant = () => true } = options;
  const startedAt = performance.now();
  const { files } = await bundle({ entry });
  const chosen = files.filter(options.includesFile);
  const { texts, mutants } = await instrument(
    chosen.map((path) => ({ path, text: readFileSync(path, 'utf8') })),
    displayName,
  );
  const about = { pitchpole: version, target: target.name, baseSeed };
  if (!mutants.some(includesMutant))
    return {
      ...about,
      files: [],
      breakdown: breakdownOf([]),
      mutants: [],
      milliseconds: performance.now() - startedAt,
    };
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-mutants-'));
  const urlOf = (build: BuildName): URL => pathToFileURL(join(folder, `${build}.mjs`));
  const store = async (build: BuildName, paths: readonly string[]): Promise<void> => {
    const { code } = await bundle({
      entry,
      texts: new Map([...texts[build]].filter(([path]) => paths.includes(path))),
    });
    writeFileSync(urlOf(build), code);
  };
  const pool = createMutantPool(workers, {
    target: target.name,
    builds: { coverage: urlOf('coverage').href, mutants: urlOf('mutants').href },
    registry: registryUrl,
  });
  try {
    await store('coverage', chosen);
    const baseline = await measureCoverage(options, pool, mutants);
    const mutated = new Set(baseline.reached.map(({ mutant }) => mutant.file));
    await store(
      'mutants',
      chosen.filter((path) => mutated.has(displayName(path))),
    );
    const results = await testMutants(options, pool, baseline, startedAt);
    return {
      ...about,
      files: [...mutated].sort(),
      breakdown: breakdownOf(results),
      mutants: inOrderOfInterest(results),
      milliseconds: performance.now() - startedAt,
      ...(results.some(({ status }) => status === 'untried') ? { unfinished: true } : {}),
    };
  } finally {
    await pool.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The distinct scenarios. Flaws that share one run the reference identically. */
function scenariosOf(target: Target): NamedTest[] {
  const setups: Setup[] = [];
  return target.patterns
    .filter(({ worlds }) => worlds.includes('sim'))
    .flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })))
    .filter((candidate) => {
      const setup = setupOf(candidate, 'sim', {});
      if (setups.some((other) => isSameSetup(other, setup))) return false;
      setups.push(setup);
      return true;
    });
}

/** What the runs without any mutant show. */
interface Baseline extends Pick<Attempted, 'artifacts'> {
  readonly reached: readonly Reached<MarkedMutant>[];
}

async function measureCoverage(
  { target, baseSeed, seeds, progress, includesMutant = () => true }: MutateOptions,
  pool: MutantPool,
  mutants: readonly MarkedMutant[],
): Promise<Baseline> {
  const loaded = await pool.ask<'load'>({ kind: 'load' });
  const planned = scenariosOf(target).flatMap(({ pattern, test }) =>
    Array.from({ length: seeds }, (_, index) => ({
      pattern: pattern.id,
      flaw: test.name,
      seed: seedOf(baseSeed, index),
    })),
  );
  let done = 0;
  const all = await Promise.all(
    planned.map(async (run): Promise<CoveredRun> => {
      const coverage = await pool.ask<'coverage'>({ kind: 'coverage', run });
      progress?.({ phase: 'coverage', done: ++done, planned: planned.length, found: 0 });
      return { run, coverage };
    }),
  );
  const broken = all.find(({ coverage }) => coverage.error !== undefined);
  if (broken !== undefined) throw baselineError(broken);
  const failed = all.find(({ coverage }) => coverage.valid === 'invalid');
  if (failed !== undefined) throw baselineFailed(failed);
  // A run that is inconclusive without a mutant cannot detect one.
  const passed = all.filter(({ coverage }) => coverage.valid === 'valid');
  if (passed.length === 0) throw baselineInconclusive(target.name, all[0]);
  const reached = reachedBy(mutants, new Set(loaded), passed);
  if (reached.length === 0) throw noNodeCode(target.name);
  return {
    reached: reached.filter(({ mutant }) => includesMutant(mutant)),
    artifacts: [...new Set(passed.flatMap(({ coverage }) => coverage.artifacts))],
  };
}

const defaultTries = 30;

async function testMutants(
  {
    target,
    tries = Math.max(defaultTries, 2 * scenariosOf(target).length),
    workers,
    timeLimit = Number.POSITIVE_INFINITY,
    signal,
    progress,
  }: MutateOptions,
  pool: MutantPool,
  { reached, artifacts }: Baseline,
  startedAt: number,
): Promise<MutantResult[]> {
  const results: MutantResult[] = [];
  const trials: Reached<MarkedMutant>[] = [];
  for (const entry of reached) {
    const { equal, ...mutant } = entry.mutant;
    const notRun = { ...mutant, runs: 0, differed: 0 };
    // Mutants marked as equivalent are not in the build, so they have no coverage.
    if (equal !== undefined) results.push({ ...notRun, status: 'equal', because: equal });
    else if (entry.runs.length + entry.inertIn > 0) trials.push({ ...entry, runs: entry.runs.slice(0, tries) });
    else results.push({ ...notRun, status: 'unreached' });
  }
  const isOver = (): boolean => signal?.aborted === true || performance.now() - startedAt > timeLimit;
  let done = 0;
  let found = 0;
  // With a time limit, sample the whole code instead of only the first files.
  const queue = timeLimit === Number.POSITIVE_INFINITY ? trials : spread(trials);
  const next = queue[Symbol.iterator]();
  const work = async (): Promise<void> => {
    for (const trial of next) {
      const { mutant } = trial;
      const outcome = isOver() ? undefined : await attempt(pool, trial, artifacts);
      results.push({ ...mutant, ...(outcome ?? { status: 'untried', runs: 0, differed: 0 }) });
      if (outcome !== undefined && isFound(outcome)) found++;
      progress?.({ phase: 'mutants', done: ++done, planned: queue.length, found });
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, workers) }, work));
  return results;
}

async function attempt(
  pool: MutantPool,
  { mutant, isLoaded, runs, inertIn }: Reached<MarkedMutant>,
  artifacts: Attempted['artifacts'],
): Promise<Outcome> {
  // Such a survivor is known in advance. It still waits for its turn, or a time limit would bias the score against the tests.
  if (runs.length === 0) return { status: 'survived', runs: inertIn, differed: 0 };
  try {
    return await pool.ask<'attempt'>({ kind: 'attempt', mutant: { id: mutant.id, isLoaded, artifacts }, runs });
  } catch (error) {
    if (error instanceof StuckError)
      return { status: 'timed-out', detectedBy: 'hang', because: error.message, runs: 1, differed: 1 };
    return { status: 'error', because: `the worker thread failed: ${messageWithHint(error)}`, runs: 0, differed: 0 };
  }
}

/** Reorders items deterministically with a stride of seven, which separates neighbours. */
const spread = <T>(items: readonly T[]): T[] =>
  Array.from({ length: 7 }, (_, start) => items.filter((__, index) => index % 7 === start)).flat();

const baselineError = ({ run, coverage }: CoveredRun): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `${run.pattern} cannot be checked on seed ${seedText(run.seed)}, even without a mutant: ${coverage.error}.`,
    hint: `Fix that first. To reproduce it, run \`pitchpole run ${run.pattern} --seed ${seedText(run.seed)}\`.`,
  });

const baselineFailed = ({ run, coverage }: CoveredRun): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${run.pattern} fails without any mutant on seed ${seedText(run.seed)} (${coverage.because}).`,
    hint: `Fix that first. To reproduce it, run \`pitchpole run ${run.pattern} --seed ${seedText(run.seed)}\`.`,
  });

const baselineInconclusive = (target: string, first: CoveredRun | undefined): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `Every run of \`${target}\` is inconclusive${first === undefined ? '' : `: ${first.coverage.because}`}.`,
    hint: `Make \`pitchpole run ${target}\` pass first. Only a passing run can detect a mutant.`,
  });

const noNodeCode = (target: string): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `The selected files contain no node code of \`${target}\`.`,
    hint: 'Use --files to name the folder that contains it.',
  });
