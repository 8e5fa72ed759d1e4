/** Fits a guided search (`corpus.ts`) to the loop of trials. Without a mutator, these change nothing. */
import type { Plans } from '#harness/loop/loop';
import type { Batch } from '#harness/loop/seeds/budget';
import type { CatalogueJob } from '../job.ts';
import type { RunResult } from '../results.ts';
import { variantOf } from '../tests.ts';
import type { Mutator } from './corpus.ts';

type SeedPlans = Plans<Batch, readonly RunResult[]>;

/** Draws no run of the next generation until all of this one have ended. */
export function inGenerations(
  plans: SeedPlans & { nextGap(): readonly [from: number, to: number] | undefined },
  mutator: Mutator | undefined,
): SeedPlans {
  if (mutator === undefined) return plans;
  let running = 0;
  let end = 0;
  return {
    draw(seeds) {
      const [next] = plans.nextGap() ?? [];
      if (next === undefined || (next >= end && running > 0)) return undefined;
      end = mutator.endOf(next);
      const batch = plans.draw(Math.min(seeds, end - next));
      if (batch !== undefined) running++;
      return batch;
    },
    add(runs, batch) {
      running--;
      plans.add(runs, batch);
    },
  };
}

/** The corpus is saved in the same write as the runs that it has learned from. */
export function savingCorpus(job: CatalogueJob, mutator: Mutator | undefined): CatalogueJob {
  if (mutator === undefined) return job;
  const corpora = () => ({ ...job.progress().corpora, [variantOf(job.test)]: mutator.corpus });
  return { ...job, save: (update) => job.save({ ...update, corpora: corpora() }) };
}
