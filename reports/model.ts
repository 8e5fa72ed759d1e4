/** What all reporters say about a finding: its status, its sentence, its replay command, and the totals. */

import { caveatsOf, listCaveats } from '../harness/core/faults/caveats.ts';
import { failedEpisodeOf } from '../harness/core/measure/episodes.ts';
import { counted, formatCount, percent } from '../harness/core/measure/format.ts';
import { leastServed, type ShrunkRun } from '../harness/core/model/finding.ts';
import { type Anomaly, abstentionsOf, type CycleStep, measuresOf } from '../harness/core/model/verdict.ts';
import { applicableTests, isPartialPass } from '../harness/core/test/concerns.ts';
import { unacceptedIn } from '../harness/core/test/known.ts';
import { pointTotals } from '../harness/core/test/points.ts';
import { seedText } from '../harness/core/util/random.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../targets/catalogue/results.ts';
import { inVariant, variantOf } from '../targets/catalogue/tests.ts';
import { blameOf, earliestFirst } from './blame.ts';
import { coverageText } from './partial.ts';
import { pointReplay, seedReplay, storedReplay } from './replay-command.ts';
import { anomalyOf } from './run-page.ts';
import { type DisplayStatus, displayStatuses } from './status.ts';
import { durationText, selectionOf, sentence, type VariantName, visible } from './text.ts';

export function displayStatus(finding: Finding): DisplayStatus {
  if (finding.accepted !== undefined) return 'known';
  const { notCheckable, skipped = [] } = finding.pattern.contract ?? {};
  if (notCheckable !== undefined) return 'not-checkable';
  const status = worstStatus(finding);
  return status === 'held' && skipped.length > 0 ? 'partial' : status;
}

function worstStatus(finding: Finding): DisplayStatus {
  const statuses = applicableTests(finding).map(testStatus);
  return displayStatuses.find((status) => statuses.includes(status)) ?? 'skipped';
}

export function testStatus(result: TestResult): DisplayStatus {
  const { outcome, failure, buggy } = result;
  switch (outcome) {
    case 'PASS':
      if (ranBuggy(result)) return isSabotage(result) ? 'noticed' : 'reproduced';
      return isPartialPass(result) ? 'partial' : 'held';
    case 'FAIL':
      if (failure === 'violation') return buggy === undefined || isSabotage(result) ? 'broken' : 'regressed';
      return isSabotage(result) ? 'not-noticed' : failure === 'missed' ? 'not-reproduced' : 'false-alarm';
    case 'INCONCLUSIVE':
      return 'unknown';
    case 'ERROR':
      return 'crashed';
    case 'SKIPPED':
      return 'skipped';
  }
}

/** Each run has passed, so none is worth a replay. */
export const lacksOnlyWitnesses = ({ outcome, inconclusive, witnesses = [] }: TestResult): boolean =>
  outcome === 'INCONCLUSIVE' && inconclusive === 0 && witnesses.some(({ seen }) => seen === 0);

export const isSabotage = ({ test }: TestResult): boolean => test.flaw?.sabotage !== undefined;

export const sweepOf = ({ tests }: Finding): TestResult['sweep'] => tests[0]?.sweep;
export const hasPairs = ({ tests }: Finding): boolean => tests.some(({ buggy }) => buggy !== undefined);

/** False for a test without variants, and under `--variant fixed`. */
export const ranBuggy = ({ buggy }: TestResult): boolean => (buggy?.tried ?? 0) > 0;

/** The number of runs, with those of the buggy variant. */
export const runsOf = ({ tried, buggy }: TestResult): number => tried + (buggy?.tried ?? 0);

/** The test that decides the finding: the worst one, and if possible one that `knownFailures` does not accept. */
export function decisiveTest(finding: Finding): TestResult | undefined {
  const status = worstStatus(finding);
  const worst = finding.tests.filter((result) => testStatus(result) === status);
  return worst.find(({ shown, known }) => known === undefined || unacceptedIn(shown, known).length > 0) ?? worst[0];
}

/** The decisive test, if it found a violation. */
export function violationOf(finding: Finding): TestResult | undefined {
  const result = decisiveTest(finding);
  return result?.failure === 'violation' ? result : undefined;
}

/** The variant that decided the outcome. Results of older versions do not record it. */
export function decisiveVariant({ failure, buggy, decisiveRun }: TestResult): VariantName {
  if (decisiveRun !== undefined) return variantOf(decisiveRun);
  return failure === 'violation' || buggy?.shown === undefined ? 'fixed' : 'buggy';
}

/** The run that the reports show. One that was shrunk by its steps stands for its original. */
export const runOf = (result: TestResult, variant = decisiveVariant(result)): RunResult | undefined =>
  variant === 'fixed' ? (shrunkBySteps(result)?.run ?? result.shown) : result.buggy?.shown;

export const shrunkBySteps = ({ shrunk }: TestResult): ShrunkRun | undefined =>
  shrunk?.steps === undefined ? undefined : shrunk;

/** Splits a search into one result for each distinct failure. Any other result stays whole. */
export function byFailure(result: TestResult): readonly TestResult[] {
  const { search, shrunk: _, ...rest } = result;
  if (search === undefined || search.failures.length === 0) return [result];
  return search.failures.map((failure) => ({
    ...rest,
    shown: failure.run,
    search: { ...search, failures: [failure] },
    ...(failure.shrunk && { shrunk: failure.shrunk }),
  }));
}

export const firstAnomaly = (run: RunResult | undefined, result: TestResult): Anomaly | undefined =>
  run && anomalyOf(earliestFirst(run), result);

/** The anomaly that decided the outcome, or else the reason for the outcome. */
export function testSentence(result: TestResult): string {
  const { outcome, failure, because, operations, faults, shrunk, sweep } = result;
  if (outcome === 'PASS' && sweep !== undefined)
    return sentence(sweep.partial ? coverageText([sweep], false) : `no violation at ${pointTotals(sweep)}`);
  if (outcome === 'PASS' && result.search !== undefined) return sentence(because);
  const proof = result.test.scenario?.steps && measuresOf(result.shown?.verdicts ?? []);
  if (outcome === 'PASS' && proof?.length) return [...proof, ...caveatLines(result)].map(sentence).join(' ');
  if (outcome === 'PASS' && !ranBuggy(result)) {
    const under = faults === 0 ? '' : ` under ${counted(faults, 'fault')}`;
    const summary = `no violation in ${counted(operations, 'operation')}${under}: ${because}`;
    return [summary, ...caveatLines(result, true)].map(sentence).join(' ');
  }
  // The anomaly of the shrunk run is easier to follow.
  const run = outcome === 'PASS' ? (shrunk?.run ?? runOf(result)) : failure === 'violation' ? runOf(result) : undefined;
  return sentence(firstAnomaly(run, result)?.because ?? because);
}

/** The dependency cycle of a violation, if it has one. */
export const violationCycle = (result: TestResult): readonly CycleStep[] =>
  (result.failure === 'violation' ? firstAnomaly(runOf(result), result)?.cycle : undefined) ?? [];

/** For a violation: whether it happens without faults, or else which fault coincided with it. */
export function findingBlame(finding: Finding, { findings }: Pick<SuiteResult, 'findings'>): string | undefined {
  const result = decisiveTest(finding);
  const run = result?.failure === 'violation' ? runOf(result) : undefined;
  const anomaly = result && firstAnomaly(run, result);
  if (run === undefined || anomaly === undefined) return undefined;
  const peers = findings.filter(({ target, world }) => target === finding.target && world === finding.world);
  return blameOf(anomaly, run, peers);
}

/** For a violation: what the scenario of a contract does, or else the part that faults had in it. */
export function findingSituation(finding: Finding, suite: Pick<SuiteResult, 'findings'>): string | undefined {
  const test = finding.pattern.contract && violationOf(finding)?.test;
  return test === undefined ? findingBlame(finding, suite) : `Scenario \`${test.name}\`: ${test.about}`;
}

/** The sentence is about a single anomaly, so this names them all if there are several. */
function allAnomalies({ tests }: Finding): string | undefined {
  const names = new Set(tests.flatMap(({ violations = [] }) => violations.map(({ anomaly }) => anomaly)));
  return names.size > 1 ? `The runs had these anomalies: ${visible([...names].join(', '))}.` : undefined;
}

/** Names a pattern's anomalies if none is a symptom of it. That happens because every scenario of a contract checks every rule. */
export function unrelatedAnomaliesOf({ pattern, tests }: Finding): string[] {
  const symptoms = pattern.contract?.symptoms ?? [];
  const names = [...new Set(tests.flatMap(({ violations = [] }) => violations.map(({ anomaly }) => anomaly)))];
  return symptoms.length === 0 || names.some((name) => symptoms.includes(name)) ? [] : names;
}

/** What happened, followed by the part that faults had in it. */
export const findingExplanation = (finding: Finding, suite: Pick<SuiteResult, 'findings'>): string =>
  [findingSentence(finding), findingBlame(finding, suite), allAnomalies(finding)]
    .filter((part) => part !== undefined)
    .join(' ');

/** One sentence for the whole finding. */
export function findingSentence(finding: Finding): string {
  if (finding.skipped !== undefined) return sentence(finding.skipped);
  const result = decisiveTest(finding);
  if (finding.pattern.contract !== undefined && finding.outcome === 'PASS') {
    return `No symptom in ${counted(finding.tests.length, 'scenario')}.`;
  }
  return result === undefined ? 'Nothing was run.' : testSentence(result);
}

/** `at least 43%`: the lowest share of successful operations in any passing run. */
export function minSuccessRateText(tests: readonly TestResult[]): string | undefined {
  const least = leastServed(tests.map((result) => result.leastServed));
  if (least === 1) return '100%';
  return least === undefined ? undefined : `at least ${percent(Math.floor(100 * least) / 100)}`;
}

/** The checks that were skipped, each with its reason. */
export const skippedChecks = ({ tests }: Finding): readonly string[] => [
  ...new Set(tests.flatMap(({ shown, buggy }) => abstentionsOf((shown ?? buggy?.shown)?.verdicts ?? []).map(sentence))),
];

/** The measurements from a run of a user's program. Those of a test of points cover all of its runs. */
export const measures = ({ tests }: Finding): readonly string[] =>
  tests.flatMap((result) => {
    const { shown, sweep } = result;
    return [...(sweep?.account ?? measuresOf(shown?.verdicts ?? [])), ...caveatLines(result, sweep !== undefined)];
  });

/** For each measurement of a search: its worst value, and the command that plays that trial again, if it was kept. */
export function worstTrials(finding: Finding): string[] {
  return finding.tests.flatMap(({ measurements = [], search }) =>
    measurements
      .filter(({ isCost }) => !isCost)
      .map(({ name, value, unit, seed }) => {
        const amount = unit === 'time' ? durationText(value) : `${formatCount(value)} ${unit}`;
        const file = search?.worst?.find((run) => run.seed === seed)?.replayFile;
        const replay = file === undefined ? '' : ` Replay it with \`${storedReplay(file, finding)}\`.`;
        const { promises } = finding.pattern.contract ?? {};
        const remark = promises === undefined || Object.hasOwn(promises, name) ? '' : ', which is not promised,';
        return `The worst value for \`${name}\`${remark} was ${amount}, on seed ${seedText(seed)}.${replay}`;
      }),
  );
}

/** @param withShown also those of the shown run, which are otherwise among its measurements */
function caveatLines({ shown, otherCaveats = [] }: TestResult, withShown = false): string[] {
  const caveats = [...(withShown ? caveatsOf(shown?.verdicts) : []), ...otherCaveats];
  return caveats.length === 0 ? [] : [`Partial${withShown ? '' : ' in other runs'}: ${listCaveats(caveats)}.`];
}

/** The command that repeats the run that decided the outcome. */
export function findingReplay(finding: Finding): string | undefined {
  const result = decisiveTest(finding);
  // An error that cannot be traced to a seed has no run to repeat.
  if (result === undefined || (result.outcome === 'ERROR' && result.decisiveRun === undefined)) return undefined;
  if (lacksOnlyWitnesses(result)) return undefined;
  const seed = result.failure === 'violation' ? shrunkBySteps(result)?.run.seed : undefined;
  return testReplay(finding, result, decisiveVariant(result), seed ?? result.decisiveRun?.seed);
}

/** How small a violation was made, and the command that repeats the small run. */
export function findingShrunk(finding: Finding): { readonly size: string; readonly replay: string } | undefined {
  const result = decisiveTest(finding);
  const shrunk = result?.failure === 'violation' && result.buggy?.shown === undefined ? result.shrunk : undefined;
  if (shrunk?.run.replayFile === undefined || shrunk.steps !== undefined) return undefined;
  return { size: shrunkSize(shrunk), replay: storedReplay(shrunk.run.replayFile, finding) };
}

/** `7 of 10 operations, 1 of 2 faults` */
export function shrunkSize({ run, of, steps, milliseconds = 0, finished }: ShrunkRun): string {
  if (steps !== undefined) {
    // Fewer steps may take more operations to fail.
    const left =
      run.operations > of.operations
        ? counted(run.operations, 'operation')
        : `${formatCount(run.operations)} of ${counted(of.operations, 'operation')}`;
    const size = `${steps} of ${counted(of.steps ?? steps, 'step')}, ${left}`;
    return `${size} (${finished ? 'in' : 'stopped after'} ${durationText(milliseconds * 1e6)})`;
  }
  const faults = of.faults === 0 ? '' : `, ${run.faults} of ${counted(of.faults, 'fault')}`;
  // The final reads of a service are not part of its script.
  const operations = run.history?.header.script?.operations.length ?? run.operations;
  return `${formatCount(operations)} of ${counted(of.operations, 'operation')}${faults}`;
}

export function testReplay(
  finding: Finding,
  result: TestResult,
  variant: VariantName,
  seed = runOf(result, variant)?.seed,
): string | undefined {
  if (seed === undefined) return undefined;
  const run = runOf(result, variant);
  if (result.sweep !== undefined) {
    const anomaly = firstAnomaly(run, result);
    if (anomaly?.disk === undefined) return pointReplay(finding, seed, anomaly?.point);
  }
  if (run?.seed === seed && run.replayFile !== undefined) return storedReplay(run.replayFile, finding);
  const command = seedReplay(finding, selectionOf(finding.pattern, inVariant(result.test, variant)), seed);
  // The simulator repeats the whole run exactly.
  const episode =
    finding.world === 'sim' || run?.seed !== seed ? undefined : failedEpisodeOf(run.verdicts, result.known);
  return episode === undefined || finding.flags?.includes('--episode') ? command : `${command} --episode ${episode}`;
}

/** `consensus-split-brain.html`. Any world other than the simulator is appended. */
export const pageName = (finding: Finding): string =>
  `${finding.pattern.id.replace(/[^a-zA-Z0-9-]+/g, '-')}${finding.world === 'sim' ? '' : `-${finding.world}`}.html`;

/** The finding's page among the files of a report. */
export const pageOf = (finding: Finding, paths: readonly string[]): string | undefined =>
  paths.find((path) => path.split(/[\\/]/).at(-1) === pageName(finding));

/** Identifies a result across runs. The same pattern has a separate result in each world. */
export const resultKey = ({ pattern, world }: Pick<Finding, 'pattern' | 'world'>): string =>
  world === 'sim' ? pattern.id : `${pattern.id} (${world})`;

/** Totals over all findings of a suite. */
export interface Totals {
  readonly statuses: ReadonlyMap<DisplayStatus, number>;
  readonly runs: number;
  readonly operations: number;
  readonly faults: number;
  readonly unknowns: number;
}

export function totalsOf(suite: SuiteResult): Totals {
  const statuses = new Map<DisplayStatus, number>();
  let [runs, operations, faults, unknowns] = [0, 0, 0, 0];
  for (const finding of suite.findings) {
    const status = displayStatus(finding);
    statuses.set(status, (statuses.get(status) ?? 0) + 1);
    for (const result of finding.tests) {
      runs += runsOf(result);
      operations += result.operations;
      faults += result.faults;
      unknowns += result.inconclusive + (result.outcome === 'INCONCLUSIVE' ? 1 : 0);
    }
  }
  return { statuses, runs, operations, faults, unknowns };
}
