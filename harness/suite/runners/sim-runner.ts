/**
 * Runs a test in the simulator, in batches on a pool of workers. Histories are not kept; the few runs that the report shows are
 * repeated with everything recorded.
 *
 * Repeating those runs, and every twentieth of the others, is also the determinism check. If a repeated run has a different hash,
 * no result can be replayed, and the test ends in an error.
 *
 * A brief run (`SimOptions.brief`) keeps the histories that the report shows from their first execution instead.
 */

import type { RunResult, Searched, Verified } from '../../core/model/finding.ts';
import { mustPass } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { isPlanned, scenarioOf, seedOf } from '../../run/run-config.ts';
import type { SearchingRunner } from '../examine.ts';
import { lacksEvidence } from '../results/conclude.ts';
import { gapsOf, withInterval } from '../results/progress.ts';
import { addSearches, addVerified, allPassed, compact, problemsIn, verifiedOf } from '../results/runs.ts';
import { createMutator, type Mutator } from '../search/corpus.ts';
import type { Pool } from '../workers/pool.ts';
import type { Batch, Planned } from '../workers/task.ts';
import {
  attempt,
  canContinue,
  createSession,
  record,
  type Session,
  type SimOptions,
  save,
  saveProgress,
  shrink,
} from './session.ts';

/** The target duration of a batch: long enough to make messaging cheap, short enough to keep the progress display moving. */
const batchMilliseconds = 400;
const maxBatchSize = 25;
/** One in this many seeds is run twice. */
const determinismCheckEvery = 20;
const seedsPerCrashPoint = 5;
/** Stop after this many runs have not passed. More would add nothing but time and memory. */
const maxProblemRuns = 1000;
/** In a brief run, an expected failure with more operations is not shrunk. Its page shows an excerpt instead. */
const maxBriefShrink = 250;

export function createSimRunner(pool: Pool, options: SimOptions): SearchingRunner {
  const { test, baseSeed, seeds, share, brief, isFirst } = options;
  const session = createSession(pool, options);
  return {
    search: () => search(session),
    verify: async () => withCrashPoints(session, await verify(session)),
    async record(run) {
      // A run that had to pass may come from a crash point, which is configured differently, so its hash is not compared.
      if (mustPass(test)) return record(session, run);
      const { kept, base } = session;
      return kept ? save(session, kept, base.variant) : record(session, run, defined({ hash: run.hash }));
    },
    sample: async (plan = { seed: seedOf(baseSeed, 0) }) => (share.isHome ? sample(session, plan) : undefined),
    resolve: (plan) => record(session, plan, { name: 'resolved', brief }),
    async shrink({ seed, schedule, operations }, isIllustration) {
      const isNeeded = !mustPass(test) && (!brief || !isIllustration || (isFirst && operations <= maxBriefShrink));
      // A quick suite must stay quick. After 30 runs a script is either small or needs hundreds more, which `pitchpole shrink` does.
      const maxRuns = Math.min(Math.max(30, seeds), 200);
      return isNeeded ? shrink(session, { seed, ...defined({ schedule }), maxRuns }) : undefined;
    },
  };
}

export async function search(session: Session): Promise<Searched> {
  const { test, tries, tick, brief } = session.options;
  const mutator = mutatorOf(session);
  let total = session.options.progress().searched;
  let size = 2;
  while (total.tried < tries && total.found === undefined) {
    const first = total.tried;
    const end = Math.min(first + size, tries, mutator?.endOf(first) ?? tries);
    const batch = batchOf(session.options, first, end - first, mutator);
    const startedAt = performance.now();

    const result = await attempt(session, {
      kind: 'search',
      ...session.base,
      ...batch,
      // The first seed is usually the one that the report shows, which is repeated anyway.
      ...(first === 0 && !brief && { twice: [] }),
      brief,
    });
    if (result?.kind !== 'search') break;
    session.kept = result.kept;
    mutator?.learn(first, result.paths ?? []);
    size = nextSize(size, result.tried, performance.now() - startedAt);
    tick(test, result.tried);
    total = addSearches(total, result);
    saveProgress(session, { searched: total }, mutator);
  }
  return total;
}

async function verify(session: Session): Promise<Verified> {
  const { test, baseSeed, share, spareSeeds, tick, brief } = session.options;
  const keep = brief && share.isHome ? seedOf(baseSeed, 0) : undefined;
  const mutator = mutatorOf(session);
  let size = 5;
  let { verified: total, done } = session.options.progress();
  const needsMore = (): boolean => canContinue(session) && problemsIn(total) < maxProblemRuns;
  const runGaps = async (gaps: { from: number; readonly to: number }[]): Promise<void> => {
    for (let gap = gaps[0]; gap !== undefined && needsMore(); gap = gaps[0]) {
      const { from } = gap;
      const batch = batchOf(session.options, from, Math.min(size, gap.to - from), mutator);
      gap.from += batch.seeds.length;
      if (gap.from === gap.to) gaps.shift();
      const startedAt = performance.now();
      const result = await attempt(session, { kind: 'verify', ...session.base, ...batch, ...defined({ keep }) });
      if (result?.kind !== 'verify') return;
      session.kept ??= result.kept;
      size = nextSize(size, result.tried, performance.now() - startedAt);
      tick(test, result.tried);
      mutator?.learn(from, result.paths ?? []);
      total = compact(addVerified(total, result, baseSeed));
      done = withInterval(done, [from, from + result.tried]);
      saveProgress(session, { verified: total, done }, mutator);
    }
  };
  const needsSeed = (index: number): boolean =>
    index < share.to || (index < share.to + spareSeeds && lacksEvidence(total));
  for (let end = share.from; needsSeed(end) && needsMore(); ) {
    end = end < share.to ? Math.min(share.to, mutator?.endOf(end) ?? share.to) : end + 1;
    const gaps = gapsOf(done, end, share.from).map(([from, to]) => ({ from, to }));
    await Promise.all(Array.from({ length: session.pool.width }, () => runGaps(gaps)));
  }
  return total;
}

/** If no seed failed, tries a few crash points. They do not count as runs. */
async function withCrashPoints(session: Session, runs: Verified): Promise<Verified> {
  const { baseSeed, seeds, share, overrides, crashes, brief } = session.options;
  // The default run has fewer seeds than that. It still tries one crash point, unless `--seeds 1` asks for the minimum.
  const count = Math.max(Math.floor(seeds / seedsPerCrashPoint), brief && seeds > 1 ? 1 : 0);
  if (!crashes || !share.isHome || !isPlanned(overrides) || count === 0 || runs.failed.length > 0) return runs;
  const result = await attempt(session, { kind: 'crash-trials', ...session.base, seed: seedOf(baseSeed, 0), count });
  return result?.kind === 'crash-trials' ? { ...runs, failed: result.failed } : runs;
}

async function sample(session: Session, plan: Planned): Promise<RunResult | undefined> {
  const { kept, base } = session;
  const isKept = kept?.seed === plan.seed && kept.schedule === undefined && plan.schedule === undefined;
  return isKept && allPassed(verifiedOf(kept)) ? save(session, kept, base.variant) : record(session, plan);
}

function batchOf(options: SimOptions, first: number, count: number, mutator: Mutator | undefined): Batch {
  const { baseSeed, brief, isFirst } = options;
  const seeds = Array.from({ length: count }, (_, index) => seedOf(baseSeed, first + index));
  // In a brief run, the first test repeats the first seed for the whole pattern.
  const isRepeated = (index: number): boolean =>
    index === 0 ? !brief || isFirst : index % determinismCheckEvery === 0;
  const twice = seeds.filter((_, index) => isRepeated(first + index));
  if (mutator === undefined) return { seeds, twice };
  const schedules = seeds.flatMap((seed, index) => {
    const schedule = mutator.scheduleOf(first + index);
    return schedule === undefined ? [] : [[seed, schedule] as const];
  });
  return { seeds, twice, schedules: Object.fromEntries(schedules) };
}

function mutatorOf({ options, base }: Session): Mutator | undefined {
  const { guided, baseSeed, test, overrides } = options;
  return guided
    ? createMutator(baseSeed, scenarioOf(test, 'sim', overrides), options.progress().corpora?.[base.variant])
    : undefined;
}

/** The elapsed time includes waiting in the queue. That only makes batches smaller than necessary. */
const nextSize = (size: number, runs: number, milliseconds: number): number =>
  Math.max(1, Math.min(maxBatchSize, 2 * size, Math.round((batchMilliseconds * runs) / Math.max(1, milliseconds))));
