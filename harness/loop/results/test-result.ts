/** Turns the runs of one test into its result, for a suite, a merged suite and a single run alike. */

import { caveatsOf } from '../../core/faults/caveats.ts';
import type { TestEvidence, TestResult } from '../../core/model/finding.ts';
import { concernsOfSearch } from '../../core/search/trials.ts';
import { concernsOfRuns } from '../../core/test/concerns.ts';
import { type Concern, decide, isKindOfFailure } from '../../core/test/decide.ts';
import { distinctCrashesIn } from '../../core/test/known.ts';
import type { Test } from '../../core/test/test.ts';
import { concernsOfWitnesses } from '../../core/test/witnesses.ts';
import { defined } from '../../core/util/defined.ts';
import { concernsOfTrials, describePassOfSearch } from '../search/results.ts';
import { type Circumstances, concernsOfSeeds, describePass } from './conclude.ts';

/** How the runs were configured. */
export interface TestContext extends Pick<Circumstances, 'repeated' | 'single' | 'missing' | 'known' | 'subject'> {
  /** The test that must pass. */
  readonly test: Test;
  /** Other shards may have the witnesses that these runs lack, so only their merged result needs them all. */
  readonly isShard?: boolean;
}

/** What the loop and the engine of points return: the totals of a test's runs, and the runs that the report shows. */
export interface TestRuns extends TestEvidence, Pick<TestResult, 'shown' | 'shrunk' | 'sweep' | 'search'> {}

/** @param otherConcerns what the caller has against a pass, apart from these runs */
export function resultOf(runs: TestRuns, context: TestContext, otherConcerns: readonly Concern[] = []): TestResult {
  const { test, known } = context;
  const { verified, error, interrupted, shrunk, shown, sweep, search } = runs;
  const isContinued = verified.failed.some(({ earlyEnd }) => earlyEnd?.nextEpisode !== undefined);
  const repeated = context.repeated === true || sweep !== undefined || isContinued;
  const circumstances = { ...context, interrupted, repeated, ...defined({ error }) };
  const witnesses = neededWitnesses(runs, context);
  const unwitnessed = context.isShard ? [] : concernsOfWitnesses(witnesses ?? []);
  const { outcome, cause } = decide([
    ...otherConcerns,
    ...(search ? concernsOfTrials(test, search, shown, circumstances) : concernsOfSeeds(test, verified, circumstances)),
    ...unwitnessed,
  ]);
  const conclusion =
    sweep?.isListing && outcome === 'PASS'
      ? { outcome: 'SKIPPED' as const, because: 'the points were only listed' }
      : {
          outcome,
          ...(cause && isKindOfFailure(cause.kind) && { failure: cause.kind }),
          because: cause?.because ?? (search ? describePassOfSearch(search) : describePass(verified, circumstances)),
        };
  const run = cause?.run;
  // A run with a schedule of its own can only be replayed from its stored history.
  const canReplay = run !== undefined && (run.schedule === undefined || shown?.seed === run.seed);
  const anomalies = new Set(verified.failed.flatMap((failed) => failed.anomalies));
  const others = [...anomalies].filter((name) => !shown?.anomalies.includes(name));
  const failed = [...verified.failed, ...(sweep?.runs ?? []), ...(search?.failures ?? []).map((one) => one.run)];
  const crashes = known === undefined ? [] : distinctCrashesIn(failed);
  // The totals of a search have its caveats.
  const caveats = search === undefined ? (verified.caveats ?? []) : [];
  const otherCaveats = caveats.filter((caveat) => !caveatsOf(shown?.verdicts).includes(caveat));
  const mayBeKnown = known !== undefined && sweep === undefined && verified.failed.length > 0;
  const { tried, operations, faults, violations, exemptions, leastServed, measurements, costs } = verified;
  return {
    test,
    ...conclusion,
    ...(canReplay && { decisiveRun: { seed: run.seed, ...defined({ label: run.label }) } }),
    ...defined({ shown, shrunk, sweep, search }),
    tried,
    failedSeeds: verified.failed.map(({ seed }) => seed),
    ...(others.length > 0 && { otherAnomalies: others }),
    ...(crashes.length > 0 && { crashes }),
    ...(otherCaveats.length > 0 && { otherCaveats }),
    ...defined({ violations, exemptions, witnesses, known }),
    ...(mayBeKnown && {
      concerns: [
        ...(search ? concernsOfSearch(search) : concernsOfRuns(verified, test.scenario.steps?.hasEpisodes)),
        ...unwitnessed,
      ],
    }),
    inconclusive: search?.inconclusive ?? verified.inconclusive.length,
    ...defined({ leastServed, measurements, costs }),
    operations,
    faults,
  };
}

/** A steps file, a replay and a shrunk run play rounds that are given, and need only the witnesses of their own faults. */
function neededWitnesses({ search, verified: { witnesses } }: TestRuns, context: TestContext): TestResult['witnesses'] {
  const drawsRounds = context.single !== true && search?.storedNemeses === undefined;
  return witnesses?.filter(({ isOfSearch, seen }) => drawsRounds || !isOfSearch || seen > 0);
}
