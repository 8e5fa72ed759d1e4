/** Gives the result of a test what the catalogue knows besides: its buggy variant, its false alarms, its marks and its claims. */
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { Concern } from '../../harness/core/test/outcome.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { idOf, onSeeds } from '../../harness/loop/results/conclude.ts';
import { addVerified, verifiedOf } from '../../harness/loop/results/runs.ts';
import {
  type TestContext as BaseContext,
  type TestRuns as BaseRuns,
  resultOf as resultOfRuns,
} from '../../harness/loop/results/test-result.ts';
import { isPlanned, type Overrides } from '../../harness/run/run-config.ts';
import { nothingObserved, observedIn } from './observed.ts';
import { concernsOfBuggy, describePassOfPair } from './pairs/conclude-pair.ts';
import { bestOf, noSearch } from './pairs/searched.ts';
import type { ResolvedRun, RunResult, TestEvidence, TestResult } from './results.ts';
import { inVariant, isPaired, type Test } from './tests.ts';

export interface TestContext extends BaseContext {
  readonly test: Test;
  readonly world: WorldKind;
  readonly overrides: Overrides;
  readonly guided: boolean;
  readonly baseSeed: number;
  readonly seeds: number;
}

export interface TestRuns extends BaseRuns, TestEvidence, Pick<TestResult, 'claims'> {
  /** The run of the buggy variant. */
  readonly buggy?: RunResult;
  readonly resolved?: ResolvedRun;
}

export function resultOf(runs: TestRuns, context: TestContext): TestResult {
  const { test, overrides, single = false } = context;
  const { searched = noSearch, observed = nothingObserved, buggy: shown, resolved, claims, interrupted } = runs;
  const extra = extraRun(runs, context);
  const verified = extra === undefined ? runs.verified : addVerified(runs.verified, verifiedOf(extra));
  const alarmed = [...observed.alarmed, ...(extra === undefined ? [] : observedIn(extra).alarmed)];
  const buggy = isPaired(test) ? inVariant(test, 'buggy') : undefined;
  const concerns = [
    ...(buggy ? concernsOfBuggy(buggy, searched, shown, { interrupted, single, asPlanned: isPlanned(overrides) }) : []),
    // The signal of one run on its own, such as a replay, does not count.
    ...(single ? [] : falseAlarms(alarmed, verified.tried, context)),
  ];
  const result = {
    ...resultOfRuns({ ...runs, verified }, { ...context, subject: subjectOf(test) }, concerns),
    ...defined({ claims, faultPairs: observed.faultPairs }),
    ...(Object.keys(observed.marks).length > 0 && { marks: observed.marks }),
  };
  if (buggy === undefined) return result;
  return {
    ...result,
    ...(result.outcome === 'PASS' && { because: describePassOfPair(buggy, searched, result.because) }),
    ...(result.outcome === 'INCONCLUSIVE' && shown?.sabotaged === 0 && { isInapplicable: true }),
    buggy: { tried: searched.tried, ...defined({ shown, resolved }) },
    operations: searched.operations + result.operations,
    faults: searched.faults + result.faults,
  };
}

/** Starts a sentence about one test of a pair. Those about any other test need no subject. */
function subjectOf(test: Test): string {
  if (test.flaw?.sabotage !== undefined) return 'without sabotage, the test ';
  return isPaired(test) ? 'the fixed variant ' : '';
}

function falseAlarms(alarmed: readonly RunResult[], tried: number, context: TestContext): Concern[] {
  const { test } = context;
  const [first] = alarmed;
  if (first === undefined) return [];
  const seeds = onSeeds(alarmed.length, first, tried, context);
  const because = `the signal "${test.signal?.name}" fired in the fixed variant ${seeds}: ${first.signal?.because}`;
  return [{ kind: 'false-alarm', because, run: idOf(test, first) }];
}

/**
 * In the simulator, the fixed variant is also run on the seed on which the buggy one failed. That counts as an extra run if the
 * seed is outside the fixed variant's range, or if the search was guided.
 */
function extraRun(runs: TestRuns, { world, guided, baseSeed, seeds }: TestContext): RunResult | undefined {
  const { searched = noSearch, verified, shown, paired = shown } = runs;
  const best = bestOf(searched);
  if (world !== 'sim' || verified.failed.length > 0 || best === undefined) return undefined;
  return paired?.seed === best.seed && (guided || (best.seed - baseSeed) >>> 0 >= seeds) ? paired : undefined;
}
