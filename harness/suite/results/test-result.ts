/** Turns the runs of one test into its result, for a suite, a merged suite and a single run alike. */

import { caveatsOf } from '../../core/faults/caveats.ts';
import type { ResolvedRun, RunResult, TestEvidence, TestResult, Verified } from '../../core/model/finding.ts';
import type { WorldKind } from '../../core/model/types.ts';
import { concernsOfSearch } from '../../core/search/trials.ts';
import { concernsOfRuns } from '../../core/test/concerns.ts';
import { type Concern, decide, isKindOfFailure } from '../../core/test/decide.ts';
import { distinctCrashesIn } from '../../core/test/known.ts';
import { inVariant, isPaired, type Test } from '../../core/test/test.ts';
import { concernsOfWitnesses } from '../../core/test/witnesses.ts';
import { defined } from '../../core/util/defined.ts';
import { isPlanned, type Overrides } from '../../run/run-config.ts';
import { concernsOfBuggy, describePassOfPair } from '../pairs/conclude-pair.ts';
import { concernsOfTrials, describePassOfSearch } from '../trials/results.ts';
import { type Circumstances, concernsOfSeeds, describePass } from './conclude.ts';
import { addVerified, bestOf, verifiedOf } from './runs.ts';

/** How the runs were configured. */
export interface TestContext extends Pick<Circumstances, 'repeated' | 'single' | 'missing' | 'known'> {
  /** The test that must pass. */
  readonly test: Test;
  readonly world: WorldKind;
  readonly overrides: Overrides;
  readonly guided: boolean;
  readonly baseSeed: number;
  readonly seeds: number;
  /** Other shards may have the witnesses that these runs lack, so only their merged result needs them all. */
  readonly isShard?: boolean;
}

/** The totals of a test's runs, and the runs that the report shows. */
export interface TestRuns extends TestEvidence, Pick<TestResult, 'shown' | 'shrunk' | 'claims' | 'sweep' | 'search'> {
  /** The run of the buggy variant. */
  readonly buggy?: RunResult;
  readonly resolved?: ResolvedRun;
}

export function resultOf(runs: TestRuns, context: TestContext): TestResult {
  const { test, overrides, single, missing, known } = context;
  const { searched, verified, error, interrupted, buggy, shrunk, shown, resolved, claims, sweep, search } = runs;
  const extra = extraRun(runs, context);
  const all = extra === undefined ? verified : addVerified(verified, verifiedOf(extra));
  const isContinued = all.failed.some(({ earlyEnd }) => earlyEnd?.nextEpisode !== undefined);
  const repeated = context.repeated === true || sweep !== undefined || isContinued;
  const circumstances = { interrupted, repeated, ...defined({ error, single, missing, known }) };
  const unwitnessed = missingWitnesses(runs, all, context);
  const flawed = isPaired(test) ? inVariant(test, 'flawed') : undefined;
  const { outcome, cause } = decide([
    ...(flawed ? concernsOfBuggy(flawed, searched, { ...circumstances, asPlanned: isPlanned(overrides) }) : []),
    ...(search ? concernsOfTrials(test, search, shown, circumstances) : concernsOfSeeds(test, all, circumstances)),
    ...unwitnessed,
  ]);
  const ofRuns = search ? describePassOfSearch(search) : describePass(test, all, circumstances);
  const ofPass = flawed ? describePassOfPair(flawed, searched, ofRuns) : ofRuns;
  const conclusion =
    sweep?.isListing && outcome === 'PASS'
      ? { outcome: 'SKIPPED' as const, because: 'the points were only listed' }
      : {
          outcome,
          ...(cause && isKindOfFailure(cause.kind) && { failure: cause.kind }),
          because: cause?.because ?? ofPass,
        };
  const run = cause?.run;
  // A guided run can only be replayed from its stored history.
  const stored = run?.variant === 'flawed' ? buggy : shown;
  const canReplay = run !== undefined && (run.schedule === undefined || stored?.seed === run.seed);
  const anomalies = new Set(all.failed.flatMap((failed) => failed.anomalies));
  const others = [...anomalies].filter((name) => !shown?.anomalies.includes(name));
  const failed = [...all.failed, ...(sweep?.runs ?? []), ...(search?.failures ?? []).map((failure) => failure.run)];
  const crashes = known === undefined ? [] : distinctCrashesIn(failed);
  // The totals of a search have its caveats.
  const caveats = search === undefined ? (all.caveats ?? []) : [];
  const otherCaveats = caveats.filter((caveat) => !caveatsOf(shown?.verdicts).includes(caveat));
  const mayBeKnown = known !== undefined && sweep === undefined && all.failed.length > 0;
  return {
    test,
    ...conclusion,
    ...(canReplay && { decisiveRun: { variant: run.variant, seed: run.seed } }),
    ...(isPaired(test) && { buggy: { tried: searched.tried, ...defined({ shown: buggy, resolved }) } }),
    ...defined({ shown, shrunk, claims, sweep, search }),
    tried: all.tried,
    failedSeeds: all.failed.map(({ seed }) => seed),
    ...(others.length > 0 && { otherAnomalies: others }),
    ...(crashes.length > 0 && { crashes }),
    ...(otherCaveats.length > 0 && { otherCaveats }),
    ...defined({ violations: all.violations, exemptions: all.exemptions, witnesses: all.witnesses, known }),
    ...(mayBeKnown && {
      concerns: [
        ...(search ? concernsOfSearch(search) : concernsOfRuns(all, test.scenario.steps?.hasEpisodes)),
        ...unwitnessed,
      ],
    }),
    inconclusive: search?.inconclusive ?? all.inconclusive.length,
    ...defined({ leastServed: verified.leastServed, faultPairs: verified.faultPairs, measurements: all.measurements }),
    operations: searched.operations + all.operations,
    faults: searched.faults + all.faults,
    ...(Object.keys(verified.marks).length === 0 ? {} : { marks: verified.marks }),
  };
}

/** A steps file, a replay and a shrunk run play rounds that are given, and need only the witnesses of their own faults. */
function missingWitnesses({ search }: TestRuns, { witnesses = [] }: Verified, context: TestContext): Concern[] {
  if (context.isShard) return [];
  const drawsRounds = context.single !== true && search?.storedNemeses === undefined;
  return concernsOfWitnesses(witnesses.filter(({ isOfSearch }) => drawsRounds || !isOfSearch));
}

/**
 * In the simulator, the fixed variant is also run on the seed on which the buggy one failed. That counts as an extra run if the
 * seed is outside the fixed variant's range, or if the search was guided.
 */
function extraRun(runs: TestRuns, { world, guided, baseSeed, seeds }: TestContext): RunResult | undefined {
  const { searched, verified, shown, paired = shown } = runs;
  const best = bestOf(searched);
  if (world !== 'sim' || verified.failed.length > 0 || best === undefined) return undefined;
  return paired?.seed === best.seed && (guided || (best.seed - baseSeed) >>> 0 >= seeds) ? paired : undefined;
}
