/**
 * Mutation testing of node code: how many small bugs would the patterns of a target find?
 *
 * All mutants are in one build. A coverage of the unchanged reference tells which runs each of them could change; then it is there in
 * the most promising of those, until one convicts it. Everything is drawn from the seed, so the same code has the same score.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inOrderOfInterest, isFound, type MutantResult, type MutationResult } from '../core/model/mutants.ts';
import type { Target } from '../core/model/target.ts';
import { HarnessError } from '../core/util/errors.ts';
import { seedText } from '../core/util/random.ts';
import type { NamedFlaw } from '../run/registry.ts';
import { flawsOf, seedOf } from '../run/run-config.ts';
import { isSame, type Test, testOf } from '../suite/repeats.ts';
import { bundle, type Entry } from './build.ts';
import { type BuildName, instrument, type MarkedMutant } from './instrument.ts';
import { createMutantPool, type MutantPool, Stuck } from './pool.ts';
import { type CoveredRun, type Reached, reachedBy } from './reach.ts';
import type { Attempted } from './runner.ts';
import type { Outcome } from './tally.ts';

export interface MutateOptions {
  readonly target: Target;
  readonly version: string;
  readonly entry: Entry;
  /** Which files of the build are mutated, by their whole paths. */
  chosen(file: string): boolean;
  /** How a file is told. */
  named(file: string): string;
  /** Only these mutants; all where it is left out. */
  wanted?(mutant: MarkedMutant): boolean;
  /** Address of a module that exports `registryOf`. */
  readonly registryUrl: string;
  readonly workers: number;
  readonly baseSeed: number;
  /** Of each scenario. */
  readonly seeds: number;
  /** Runs for one mutant at most; no fewer than two for each scenario where it is left out. */
  readonly tries?: number;
  /** In milliseconds. */
  readonly timeLimit?: number;
  readonly signal?: AbortSignal;
  progress?(progress: MutateProgress): void;
}

export interface MutateProgress {
  readonly doing: 'coverage' | 'mutants';
  readonly done: number;
  readonly planned: number;
  readonly found: number;
}

export async function mutate(options: MutateOptions): Promise<MutationResult> {
  const { target, version, entry, baseSeed, workers, registryUrl, named, wanted = () => true } = options;
  const began = performance.now();
  const { files } = await bundle({ entry });
  const chosen = files.filter(options.chosen);
  const { texts, mutants } = await instrument(
    chosen.map((path) => ({ path, text: readFileSync(path, 'utf8') })),
    named,
  );
  const about = { pitchpole: version, target: target.name, baseSeed };
  if (!mutants.some(wanted)) return { ...about, files: [], mutants: [], milliseconds: performance.now() - began };
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-mutants-'));
  const addressOf = (build: BuildName): URL => pathToFileURL(join(folder, `${build}.mjs`));
  const store = async (build: BuildName, paths: readonly string[]): Promise<void> => {
    const { code } = await bundle({
      entry,
      texts: new Map([...texts[build]].filter(([path]) => paths.includes(path))),
    });
    writeFileSync(addressOf(build), code);
  };
  const pool = createMutantPool(workers, {
    target: target.name,
    builds: { coverage: addressOf('coverage').href, mutants: addressOf('mutants').href },
    registry: registryUrl,
  });
  try {
    await store('coverage', chosen);
    const reached = await covered(options, pool, mutants);
    const mutated = new Set(reached.map(({ mutant }) => mutant.file));
    await store(
      'mutants',
      chosen.filter((path) => mutated.has(named(path))),
    );
    const results = await attempts(options, pool, reached, began);
    return {
      ...about,
      files: [...mutated].sort(),
      mutants: inOrderOfInterest(results),
      milliseconds: performance.now() - began,
      ...(results.some(({ status }) => status === 'untried') ? { unfinished: true } : {}),
    };
  } finally {
    await pool.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Each scenario once, whichever flaw it is of: the reference does the same in all of them. */
function scenariosOf(target: Target): NamedFlaw[] {
  const tests: Test[] = [];
  return target.patterns
    .filter(({ worlds }) => worlds.includes('sim'))
    .flatMap((pattern) => flawsOf(pattern).map((flaw) => ({ target, pattern, flaw })))
    .filter((one) => {
      const test = testOf(one, 'sim', {});
      if (tests.some((other) => isSame(other, test))) return false;
      tests.push(test);
      return true;
    });
}

async function covered(
  { target, baseSeed, seeds, progress, wanted = () => true }: MutateOptions,
  pool: MutantPool,
  mutants: readonly MarkedMutant[],
): Promise<Reached<MarkedMutant>[]> {
  const loaded = await pool.ask<'load'>({ kind: 'load' });
  const planned = scenariosOf(target).flatMap(({ pattern, flaw }) =>
    Array.from({ length: seeds }, (_, index) => ({
      ...{ pattern: pattern.id, flaw: flaw.name, seed: seedOf(baseSeed, index) },
    })),
  );
  let done = 0;
  const all = await Promise.all(
    planned.map(async (run): Promise<CoveredRun> => {
      const coverage = await pool.ask<'coverage'>({ kind: 'coverage', run });
      progress?.({ doing: 'coverage', done: ++done, planned: planned.length, found: 0 });
      return { run, coverage };
    }),
  );
  const guilty = all.find(({ coverage }) => coverage.valid === 'invalid');
  if (guilty !== undefined) throw convicted(guilty);
  // A run that cannot be judged without a mutant cannot convict one.
  const judged = all.filter(({ coverage }) => coverage.valid === 'valid');
  if (judged.length === 0) throw unjudged(target.name, all[0]);
  const reached = reachedBy(mutants, new Set(loaded), judged);
  if (reached.length === 0) throw noNodeCode(target.name);
  return reached.filter(({ mutant }) => wanted(mutant));
}

const usualTries = 30;

async function attempts(
  {
    target,
    tries = Math.max(usualTries, 2 * scenariosOf(target).length),
    workers,
    timeLimit = Number.POSITIVE_INFINITY,
    signal,
    progress,
  }: MutateOptions,
  pool: MutantPool,
  reached: readonly Reached<MarkedMutant>[],
  began: number,
): Promise<MutantResult[]> {
  const results: MutantResult[] = [];
  const trials: Reached<MarkedMutant>[] = [];
  for (const one of reached) {
    const { equal, ...mutant } = one.mutant;
    const untold = { ...mutant, runs: 0, differed: 0 };
    // What is marked is not in the build, so no run can come by it.
    if (equal !== undefined) results.push({ ...untold, status: 'equal', because: equal });
    else if (one.runs.length > 0) trials.push({ ...one, runs: one.runs.slice(0, tries) });
    else results.push({ ...untold, status: one.inertIn > 0 ? 'survived' : 'unreached', runs: one.inertIn });
  }
  const isOver = (): boolean => signal?.aborted === true || performance.now() - began > timeLimit;
  let done = 0;
  let found = 0;
  // Where the time is short, what is tried is spread over all of the code.
  const queue = timeLimit === Number.POSITIVE_INFINITY ? trials : spread(trials);
  const next = queue[Symbol.iterator]();
  const work = async (): Promise<void> => {
    for (const { mutant, isLoaded, runs } of next) {
      const outcome = isOver() ? undefined : await attempt(pool, { id: mutant.id, isLoaded }, runs, isOver);
      results.push({ ...mutant, ...(outcome ?? { status: 'untried', runs: 0, differed: 0 }) });
      if (outcome !== undefined && isFound(outcome)) found++;
      progress?.({ doing: 'mutants', done: ++done, planned: queue.length, found });
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, workers) }, work));
  return results;
}

async function attempt(
  pool: MutantPool,
  mutant: Attempted,
  runs: Reached<MarkedMutant>['runs'],
  isOver: () => boolean,
): Promise<Outcome | undefined> {
  try {
    return await pool.ask<'attempt'>({ kind: 'attempt', mutant, runs });
  } catch (error) {
    if (isOver()) return undefined;
    const because = error instanceof Error ? error.message : String(error);
    return { status: error instanceof Stuck ? 'timed-out' : 'convicted', because, runs: 1, differed: 1 };
  }
}

/** Every seventh, then the others: neighbours are far apart, and the order is the same each time. */
const spread = <T>(items: readonly T[]): T[] =>
  Array.from({ length: 7 }, (_, start) => items.filter((__, place) => place % 7 === start)).flat();

const convicted = ({ run, coverage }: CoveredRun): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `Without any mutant ${run.pattern} convicts the target already (${coverage.because}), on seed ${seedText(run.seed)}.`,
    hint: `Correct that first: \`pitchpole run ${run.pattern} --seed ${seedText(run.seed)}\` shows it.`,
  });

const unjudged = (target: string, one: CoveredRun | undefined): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `No run of \`${target}\` could be judged${one === undefined ? '' : `: ${one.coverage.because}`}.`,
    hint: `See \`pitchpole run ${target}\` first: what acquits nobody convicts nobody.`,
  });

const noNodeCode = (target: string): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `None of the files that were looked at holds node code of \`${target}\`.`,
    hint: 'Give --files the folder in which it is.',
  });
