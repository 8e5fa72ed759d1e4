/**
 * Plays the seeds of a mechanism in the simulator, in batches. Histories are not kept; the few runs that the report shows are
 * repeated with everything recorded.
 *
 * Repeating those runs, and every twentieth of the others, is also the determinism check. If a repeated run has a different hash,
 * no result can be replayed, and the test ends in an error.
 *
 * A brief run (`CatalogueJob.brief`) keeps the histories that the report shows from their first execution instead.
 */

import { fileLabelOf, mustPass } from '#harness/core/test/test';
import { defined } from '#harness/core/util/defined';
import type { Batch } from '#harness/loop/seeds/budget';
import { createSession, record, save, shrink, unlessCrashed } from '#harness/loop/workers/session';
import { isPlanned, scenarioOf, seedOf } from '#harness/run/run-config';
import type { CatalogueJob } from '../job.ts';
import type { CataloguePlayer } from '../pairs/run-variants.ts';
import type { RunResult } from '../results.ts';
import type { BatchTask, Pool } from '../tasks.ts';
import { variantOf } from '../tests.ts';
import { createMutator, type Mutator } from './corpus.ts';
import type { RunBatch } from './shared-runs.ts';

/** The target duration of a batch: long enough to make messaging cheap, short enough to keep the progress display moving. */
const batchMilliseconds = 400;
const maxBatchSize = 25;
/** One in this many seeds is run twice. */
const determinismCheckEvery = 20;
const seedsPerCrashPoint = 5;

/** @param runBatch has a batch played, as `sharingRuns` does */
export function mechanismInSimulator(pool: Pool, job: CatalogueJob, runBatch: RunBatch): CataloguePlayer {
  const { test, baseSeed, seeds, share, brief, heartbeat } = job;
  const session = createSession(pool, job);
  const mutator = mutatorOf(job);
  let size = mustPass(test) ? 5 : 2;
  /** A run that the report may show, with its history, so that it need not be repeated. */
  let kept: RunResult | undefined;
  return {
    width: pool.width,
    mutator,
    batchSize: () => size,
    async play(batch) {
      const startedAt = performance.now();
      const task = { ...session.base, ...taskOf(job, batch, mutator) };
      const result = await unlessCrashed(session, () => runBatch(task, heartbeat));
      if (result?.kind !== 'batch') return undefined;
      kept ??= result.kept;
      mutator?.learn(batch[0].index, result.paths ?? []);
      size = nextSize(size, result.runs.length, performance.now() - startedAt);
      return result.runs;
    },
    async record(run) {
      // A run that had to pass may come from a crash point, which is configured differently, so its hash is not compared.
      if (mustPass(test)) return record(session, run);
      return kept ? save(session, kept, fileLabelOf(test)) : record(session, run, defined({ hash: run.hash }));
    },
    async sample(plan = { seed: seedOf(baseSeed, 0) }) {
      if (!share.isHome) return undefined;
      const isSame = kept?.seed === plan.seed && kept.schedule === undefined && plan.schedule === undefined;
      const isClean = isSame && kept?.valid === 'valid' && kept.signal === undefined;
      return kept && isClean ? save(session, kept, fileLabelOf(test)) : record(session, plan);
    },
    playAs: (name, plan) => record(session, plan, { name, brief }),
    async shrink({ seed, schedule }) {
      // A quick suite must stay quick. After 30 runs a script is either small or needs hundreds more, which `pitchpole shrink` does.
      const maxRuns = Math.min(Math.max(30, seeds), 200);
      return mustPass(test) ? undefined : shrink(session, { seed, ...defined({ schedule }), maxRuns });
    },
    async tryCrashes() {
      const count = crashPointsFor(job);
      const task = { kind: 'crash-trials', ...session.base, seed: seedOf(baseSeed, 0), count } as const;
      const result = count === 0 ? undefined : await unlessCrashed(session, () => pool.run(task, heartbeat));
      return result?.kind === 'crash-trials' ? result.failed : [];
    },
  };
}

function taskOf(
  { test, baseSeed, share, brief, isFirst }: CatalogueJob,
  batch: Batch,
  mutator: Mutator | undefined,
): BatchTask {
  // The buggy variant's first seed is usually shown, and so repeated anyway. In a brief run, the first test repeats it for the whole pattern.
  const repeatsFirstSeed = brief ? isFirst : mustPass(test);
  const isRepeated = (index: number): boolean => (index === 0 ? repeatsFirstSeed : index % determinismCheckEvery === 0);
  return {
    kind: 'batch',
    runs: batch.map(({ seed, index }) => ({
      seed,
      twice: isRepeated(index),
      ...defined({ schedule: mutator?.scheduleOf(index) }),
    })),
    brief,
    withPaths: mutator !== undefined,
    ...(brief && share.isHome && mustPass(test) && { keep: seedOf(baseSeed, 0) }),
  };
}

function crashPointsFor({ seeds, share, overrides, crashes, brief }: CatalogueJob): number {
  if (!crashes || !share.isHome || !isPlanned(overrides)) return 0;
  // The default run has fewer seeds than that. It still tries one crash point, unless `--seeds 1` asks for the minimum.
  return Math.max(Math.floor(seeds / seedsPerCrashPoint), brief && seeds > 1 ? 1 : 0);
}

function mutatorOf({ flags, baseSeed, test, overrides, progress }: CatalogueJob): Mutator | undefined {
  if (!flags.guided) return undefined;
  return createMutator(baseSeed, scenarioOf(test, 'sim', overrides), progress().corpora?.[variantOf(test)]);
}

/** The elapsed time includes waiting in the queue. That only makes batches smaller than necessary. */
const nextSize = (size: number, runs: number, milliseconds: number): number =>
  Math.max(1, Math.min(maxBatchSize, 2 * size, Math.round((batchMilliseconds * runs) / Math.max(1, milliseconds))));
