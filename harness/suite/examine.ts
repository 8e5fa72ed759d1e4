/**
 * One flaw in the simulator: the flawed variant is searched for a seed that convicts it, the fixed variant must be acquitted on
 * all seeds, and both are run once more with everything recorded, for the report.
 *
 * Running the shown seeds again, and every twentieth of the others, is also the proof that a seed is a
 * run. If the second one has another hash, nothing else that was found is worth anything, and the finding says so.
 */

import { join } from 'node:path';
import { leastServed, type RunResult, type ShrunkRun } from '../core/model/finding.ts';
import type { FailurePattern, Flaw, Target } from '../core/model/target.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError, messageOf } from '../core/util/errors.ts';
import { seedText } from '../core/util/random.ts';
import { historyName, type RunStore } from '../histories/store.ts';
import { isControl, isPlanned, type Overrides, scenarioOf, seedOf, type VariantName } from '../run/run-config.ts';
import { bestOf, type FlawRuns } from './results/flaw-finding.ts';
import { type FlawProgress, gapsOf, withStretch } from './results/progress.ts';
import { appliedAt, documented } from './results/resolutions.ts';
import { type Corpus, createMutator, type Mutator } from './search/corpus.ts';
import { addMarks } from './search/coverage.ts';
import type { Share } from './shard.ts';
import type { Pool } from './workers/pool.ts';
import {
  type AcquitResult,
  type Batch,
  inSeedOrder,
  type Planned,
  type SearchResult,
  type TaskBase,
  type TaskResult,
} from './workers/task.ts';

export interface ExamineOptions {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly flaw: Flaw;
  readonly twins: 'both' | VariantName;
  readonly baseSeed: number;
  readonly seeds: number;
  /** What of it is done on this machine. */
  readonly share: Share;
  /** How many seeds the flawed variant gets at most. */
  readonly tries: number;
  readonly overrides: Overrides;
  /** A few crash points of the fixed variant are tried too (`crash-trials.ts`). */
  readonly crashes?: boolean;
  /** Runs that come by something new have children (`corpus.ts`). */
  readonly guided: boolean;
  readonly store: RunStore;
  readonly signal: AbortSignal;
  /** Told of runs that are done. */
  tick(twin: VariantName, runs: number): void;
  /** What is known already, of a run that was stopped. */
  readonly before?: FlawProgress;
  /** Told after each batch what is known by then. */
  keep?(progress: FlawProgress): void;
}

/** How long a batch should take: long enough that messages cost nothing, short enough that the progress moves. */
const batchMilliseconds = 400;
const largestBatch = 25;

/** @throws HarnessError where no run is possible, for what a person had asked for. */
export async function examine(pool: Pool, options: ExamineOptions): Promise<FlawRuns> {
  const { target, pattern, flaw, twins, baseSeed, share, overrides, signal } = options;
  const base: TaskBase = { target: target.name, pattern: pattern.id, flaw: flaw.name, overrides };
  const trouble: Trouble = { crashed: undefined };
  let known: FlawProgress = options.before ?? { searched: noSearch, acquitted: noAcquittal, done: [] };
  const keepOf =
    (twin: VariantName): Keep =>
    (news, mutator) => {
      known = { ...known, ...news, ...(mutator && { broods: { ...known.broods, [twin]: mutator.corpus } }) };
      options.keep?.(known);
    };
  const searches = twins !== 'fixed' && !isControl(flaw) && share.isHome;
  const [searched, judged] = await Promise.all([
    searches ? search(pool, base, options, known, keepOf('flawed'), trouble) : noSearch,
    twins === 'flawed' ? noAcquittal : acquit(pool, base, options, known, keepOf('fixed'), trouble),
  ]);
  const acquitted = await withCrashes(pool, base, options, judged, trouble);
  const best = bestOf(searched);
  const [regression] = acquitted.convicted;
  const flawed = best === undefined ? undefined : await show(pool, base, 'flawed', best, best, options, trouble);
  const shrunk =
    searched.found === undefined ? undefined : await smallestScript(pool, base, searched.found, options, trouble);
  const shown: Planned | undefined = regression ?? best ?? (share.isHome ? { seed: seedOf(baseSeed, 0) } : undefined);
  const fixed =
    twins === 'flawed' || shown === undefined
      ? undefined
      : await show(pool, base, 'fixed', shown, undefined, options, trouble);
  const again = appliedAt(pattern, flawed);
  const resolved = again && (await show(pool, base, 'flawed', again, undefined, options, trouble, 'resolved'));
  return {
    ...{ searched, acquitted, interrupted: signal.aborted },
    ...defined({ flawed, shrunk, fixed, crashed: trouble.crashed }),
    ...documented(pattern, { flawed, fixed, resolved }),
  };
}

type Keep = (news: Omit<Partial<FlawProgress>, 'broods'>, mutator: Mutator | undefined) => void;

/** The first thing that broke. */
interface Trouble {
  crashed: string | undefined;
}

const noSearch: SearchResult = { kind: 'search', tried: 0, operations: 0, faults: 0 };
const noAcquittal: AcquitResult = {
  ...{ kind: 'acquit', tried: 0, operations: 0, faults: 0 },
  ...{ convicted: [], unknown: [], alarmed: [], marks: {} },
};

async function search(
  pool: Pool,
  base: TaskBase,
  options: ExamineOptions,
  { searched, broods }: FlawProgress,
  keep: Keep,
  trouble: Trouble,
): Promise<SearchResult> {
  const { baseSeed, tries, signal, tick } = options;
  const mutator = mutatorOf(options, broods?.flawed);
  let total = searched;
  let size = 2;
  while (total.tried < tries && total.found === undefined && goesOn(trouble, signal)) {
    const first = total.tried;
    const end = Math.min(first + size, tries, mutator?.endOf(first) ?? tries);
    const { twice, ...seeds } = batchOf(baseSeed, first, end - first, mutator);
    // The first is mostly the one that is shown, and so run again anyway.
    const batch = first === 0 ? seeds : { ...seeds, ...defined({ twice }) };
    const began = performance.now();
    const answer = await attempt(pool.run({ kind: 'search', ...base, ...batch }), trouble, signal);
    if (answer?.kind !== 'search') break;
    const { paths = [], ...result } = answer;
    mutator?.learn(first, paths);
    size = nextSize(size, result.tried, performance.now() - began);
    tick('flawed', result.tried);
    total = {
      ...result,
      tried: total.tried + result.tried,
      operations: total.operations + result.operations,
      faults: total.faults + result.faults,
      // The first of each kind counts.
      ...defined({ silent: total.silent, other: total.other }),
    };
    keep({ searched: total }, mutator);
  }
  return total;
}

async function acquit(
  pool: Pool,
  base: TaskBase,
  options: ExamineOptions,
  known: FlawProgress,
  keep: Keep,
  trouble: Trouble,
): Promise<AcquitResult> {
  const { baseSeed, share, signal, tick } = options;
  const mutator = mutatorOf(options, known.broods?.fixed);
  let size = 5;
  let { acquitted: total, done } = known;
  const pull = async (gaps: { from: number; readonly to: number }[]): Promise<void> => {
    for (let gap = gaps[0]; gap !== undefined && !enough(total) && goesOn(trouble, signal); gap = gaps[0]) {
      const { from } = gap;
      const batch = batchOf(baseSeed, from, Math.min(size, gap.to - from), mutator);
      gap.from += batch.seeds.length;
      if (gap.from === gap.to) gaps.shift();
      const began = performance.now();
      const result = await attempt(pool.run({ kind: 'acquit', ...base, ...batch }), trouble, signal);
      if (result?.kind !== 'acquit') return;
      size = nextSize(size, result.tried, performance.now() - began);
      tick('fixed', result.tried);
      mutator?.learn(from, result.paths ?? []);
      total = {
        kind: 'acquit',
        tried: total.tried + result.tried,
        operations: total.operations + result.operations,
        faults: total.faults + result.faults,
        convicted: inSeedOrder(baseSeed, [...total.convicted, ...result.convicted]),
        unknown: inSeedOrder(baseSeed, [...total.unknown, ...result.unknown]),
        alarmed: inSeedOrder(baseSeed, [...total.alarmed, ...result.alarmed]),
        ...defined({ leastServed: leastServed([total.leastServed, result.leastServed]) }),
        marks: addMarks(total.marks, result.marks),
      };
      done = withStretch(done, [from, from + result.tried]);
      keep({ acquitted: total, done }, mutator);
    }
  };
  for (let end = share.from; end < share.to && !enough(total) && goesOn(trouble, signal); ) {
    end = Math.min(share.to, mutator?.endOf(end) ?? share.to);
    const gaps = gapsOf(done, end, share.from).map(([from, to]) => ({ from, to }));
    await Promise.all(Array.from({ length: pool.width }, () => pull(gaps)));
  }
  return total;
}

/** One crash point for each five seeds. */
const seedsPerCrash = 5;

/** Adds what came of a few crash points, where nothing was found without them. They are no seeds of their own, and are not counted. */
async function withCrashes(
  pool: Pool,
  base: TaskBase,
  { baseSeed, seeds, twins, share, overrides, crashes = false, signal }: ExamineOptions,
  acquitted: AcquitResult,
  trouble: Trouble,
): Promise<AcquitResult> {
  const asked = crashes && twins !== 'flawed' && share.isHome && isPlanned(overrides);
  const count = Math.floor(seeds / seedsPerCrash);
  if (!asked || count === 0 || acquitted.convicted.length > 0 || !goesOn(trouble, signal)) return acquitted;
  const seed = seedOf(baseSeed, 0);
  const result = await attempt(pool.run({ kind: 'crash-trials', ...base, seed, count }), trouble, signal);
  return result?.kind === 'crash-trials' ? { ...acquitted, convicted: result.convicted } : acquitted;
}

/** Of so many seeds that went wrong, more would say no more: it bounds what is kept, and what is waited for. */
const mostWrong = 1000;

const enough = ({ convicted, unknown, alarmed }: AcquitResult): boolean =>
  convicted.length + unknown.length + alarmed.length >= mostWrong;

async function show(
  pool: Pool,
  base: TaskBase,
  twin: VariantName,
  { seed, bred }: Planned,
  before: RunResult | undefined,
  { pattern, flaw, store, signal }: ExamineOptions,
  trouble: Trouble,
  name: string = twin,
): Promise<RunResult | undefined> {
  if (!goesOn(trouble, signal)) return before;
  const hash = before?.hash === undefined ? {} : { hash: before.hash };
  const planned: Planned = bred === undefined ? { seed } : { seed, bred };
  const result = await attempt(pool.run({ kind: 'show', ...base, twin, ...planned, ...hash }), trouble, signal);
  if (result?.kind !== 'show') return before;
  if (result.differs !== undefined) trouble.crashed ??= `seed ${seedText(seed)}: ${result.differs}`;
  const file = historyName(pattern, flaw, name);
  store.saveHistory(file, result.lines);
  return { ...result.run, file, ...(bred === undefined ? {} : { toldBy: join(store.folder, file) }) };
}

/**
 * How many runs a suite spends on the smallest run of a flaw: less time than on the rest of it, so that a quick suite stays
 * quick. What thirty runs leave is small or needs hundreds more, and `pitchpole shrink` goes on for longer.
 */
const scriptRuns = (seeds: number): number => Math.min(Math.max(30, seeds), 200);

/** The smallest run of the convicted run; none where it does not fail when it is told, or where there is no time left. */
async function smallestScript(
  pool: Pool,
  base: TaskBase,
  { seed, bred }: RunResult,
  { pattern, flaw, seeds, store, signal }: ExamineOptions,
  trouble: Trouble,
): Promise<ShrunkRun | undefined> {
  if (!goesOn(trouble, signal)) return undefined;
  const planned: Planned = bred === undefined ? { seed } : { seed, bred };
  const mostRuns = scriptRuns(seeds);
  const result = await attempt(pool.run({ kind: 'shrink', ...base, ...planned, mostRuns }), trouble, signal);
  if (result?.kind !== 'shrink' || result.shrunk === undefined) return undefined;
  const file = historyName(pattern, flaw, 'shrunk');
  store.saveHistory(file, result.lines);
  return { ...result.shrunk, run: { ...result.shrunk.run, file, toldBy: join(store.folder, file) } };
}

/**
 * Undefined where it broke, which is noted, or was interrupted, which is not.
 *
 * @throws HarnessError where a person had asked for something wrong.
 */
async function attempt(
  pending: Promise<TaskResult>,
  trouble: Trouble,
  signal: AbortSignal,
): Promise<TaskResult | undefined> {
  try {
    const result = await pending;
    if (result.kind !== 'crash') return result;
    if (result.refused !== undefined) throw new HarnessError({ code: 'bad-usage', ...result.refused });
    trouble.crashed ??= `seed ${seedText(result.seed)}: ${result.message}`;
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    if (!signal.aborted) trouble.crashed ??= messageOf(error);
  }
  return undefined;
}

const goesOn = (trouble: Trouble, signal: AbortSignal): boolean => trouble.crashed === undefined && !signal.aborted;

/** Of so many seeds one is run twice. */
const guardedOf = 20;

function batchOf(baseSeed: number, first: number, count: number, mutator: Mutator | undefined): Batch {
  const seeds = Array.from({ length: count }, (_, index) => seedOf(baseSeed, first + index));
  const twice = seeds.filter((_, index) => (first + index) % guardedOf === 0);
  if (mutator === undefined) return { seeds, twice };
  const bred = seeds.flatMap((seed, index) => {
    const schedule = mutator.scheduleOf(first + index);
    return schedule === undefined ? [] : [[seed, schedule] as const];
  });
  return { seeds, twice, bred: Object.fromEntries(bred) };
}

const mutatorOf = (
  { guided: breed, baseSeed, flaw, overrides }: ExamineOptions,
  before?: Corpus,
): Mutator | undefined => (breed ? createMutator(baseSeed, scenarioOf(flaw, 'sim', overrides), before) : undefined);

/** Time in the queue counts as time of the batch: then batches are smaller than they might be, which does no harm. */
const nextSize = (size: number, runs: number, milliseconds: number): number =>
  Math.max(1, Math.min(largestBatch, 2 * size, Math.round((batchMilliseconds * runs) / Math.max(1, milliseconds))));
