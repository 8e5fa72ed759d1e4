/** Turns the flaws of a pattern into jobs, which count their runs and save their progress. */

import { withoutPlans } from '../core/matrix/fault-matrix.ts';
import type { Finding, FlawFinding } from '../core/model/finding.ts';
import { worstStatus } from '../core/model/finding.ts';
import type { Flaw } from '../core/model/target.ts';
import type { WorldKind } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { flawsOf, flawUnder, isPlanned, storedOverrides, variantLabel } from '../run/run-config.ts';
import { isSabotaged } from '../run/sabotage.ts';
import type { SuiteOptions, SuitePattern, SuiteProgress } from './options.ts';
import type { Plan } from './repeats.ts';
import { createProgressFile, type FlawProgress, lengthOf, progressKey } from './results/progress.ts';
import type { SimOptions } from './runners/session.ts';
import { spareSeedsOfSample } from './search/matrix-sample.ts';
import type { Share } from './shard.ts';

/** One flaw to test. All flaws of a pattern share one `PatternState`. */
export interface Job extends SimOptions {
  readonly index: number;
  readonly state: PatternState;
}

interface PatternState {
  readonly flaws: FlawFinding[];
  remaining: number;
  startedAt?: number;
}

export type Counts = { -readonly [K in keyof SuiteProgress['all']]: number };

/** The progress of each flaw, and the file that stores it. */
interface ProgressLog {
  readonly flaws: Record<string, FlawProgress>;
  save(now?: boolean): void;
  remove(): void;
}

export function createLog({ store, version, baseSeed, seeds, patterns, shard, ...options }: SuiteOptions): ProgressLog {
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

export function jobsOf(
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
    // A shard does not know the results of the others.
    spareSeeds: isSampled(suitePattern, options) && options.shard === undefined ? spareSeedsOfSample : 0,
    save(progress) {
      if (log === undefined) return;
      log.flaws[progressKey(pattern.id, flaw.name)] = progress;
      log.save();
    },
    doing: notify,
    announce: (failure) => notify('failed', failure),
    tick(variant, runs) {
      const unplanned = variant === 'flawed' ? runs : Math.max(0, done + runs - planned);
      done += runs;
      all.done += runs;
      planned += unplanned;
      all.planned += unplanned;
      notify([flaw.name, variantLabel(flaw, variant)].filter((part) => part !== undefined).join(': '));
    },
  }));
}

const isBrief = ({ pattern, brief = false }: SuitePattern, { resume }: SuiteOptions): boolean =>
  resume?.brief?.includes(pattern.id) ?? brief;

export const isSampled = (chosen: SuitePattern, options: SuiteOptions): boolean =>
  chosen.pattern.isGenerated === true && isBrief(chosen, options);

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);

export function findingOf({ pattern, target, state }: Job, world: WorldKind): Finding {
  return {
    pattern: withoutPlans(pattern),
    target: target.name,
    world,
    status: worstStatus(state.flaws.map(({ status }) => status)),
    flaws: state.flaws,
    milliseconds: performance.now() - (state.startedAt ?? performance.now()),
  };
}
