/** The data of the page of a search: its verdict, each distinct failure, the trials without a verdict, and the coverage. */

import { join } from 'node:path';
import { episodesOf } from '../../harness/core/measure/episodes.ts';
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import { type ShrunkRun, whyInconclusive } from '../../harness/core/model/finding.ts';
import type { History } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { toldSteps } from '../../harness/core/search/told-steps.ts';
import { guaranteeOf } from '../../harness/core/test/anomalies.ts';
import { leftOutBy } from '../../harness/core/test/concerns.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../../targets/catalogue/results.ts';
import { shrinkageOf, type ViolationEntry, violationsOf } from '../entries.ts';
import { displayStatus, findingReplay, shrunkBySteps, shrunkSize, violationOf } from '../model.ts';
import { storedReplay } from '../replay-command.ts';
import type { DisplayStatus } from '../status.ts';
import { durationText, sentence } from '../text.ts';
import { readTrace, withMasked } from '../trace/stored.ts';
import { type CoveragePage, coverageOf, coveragePage } from './coverage.ts';
import { type PromiseRow, promisesOf } from './promises.ts';
import { type CaseTrace, caseTrace } from './trace.ts';

export interface SearchPage {
  readonly id: string;
  readonly status: DisplayStatus;
  /** Absent if the only failure says it all. */
  readonly summary: string | undefined;
  /** Repeats a run that has no case. */
  readonly replay: string | undefined;
  readonly warnings: readonly string[];
  readonly cases: readonly Case[];
  /** The number of trials without a verdict. Only the first are among the cases. */
  readonly undecided: number;
  /** What was left out, or not promised, as sentences. */
  readonly gaps: readonly string[];
  readonly promises: readonly PromiseRow[];
  readonly coverage: CoveragePage;
  readonly environment: readonly (readonly [name: string, value: string])[];
}

/** A distinct failure, or a run without a verdict. */
export interface Case {
  readonly status: DisplayStatus;
  readonly sentence: string;
  /** Follows the sentence in a list of cases. */
  readonly label: string;
  readonly replay: string | undefined;
  /** What a correct service would have done. */
  readonly guarantee?: string | undefined;
  /** The stored runs. The first is the one that is told. */
  readonly histories: readonly (readonly [name: string, file: string])[];
  /** How it was found and shrunk. */
  readonly origin: string;
  /** The runs that are not told, each with its replay command. */
  readonly otherRuns: readonly (readonly [name: string, replay: string])[];
  readonly otherAnomalies: readonly string[];
  readonly anomaly?: Anomaly;
  /** Absent if the history was not kept, as is `trace`. */
  readonly history?: History;
  readonly trace?: CaseTrace;
}

/** The characters of logs, operations and states for all cases together. They compress to about a tenth. */
const maxCharacters = 500_000;

/** False for the sequences of a library and for the runs of 0.11.0, which have no steps to tell. */
export function isSearchOfRounds({ tests: [result, another] }: Finding): boolean {
  if (result === undefined || another !== undefined) return false;
  const history = result.shown?.history;
  const hasRounds = history !== undefined && episodesOf(history).some(({ round }) => round !== undefined);
  return hasRounds || result.search?.coverage.counts.rounds !== undefined;
}

/** @param folder the run's folder, from which traces are read */
export function searchPage(finding: Finding, suite: SuiteResult, folder?: string): SearchPage {
  const result = finding.tests[0] as TestResult;
  const { search, shown, outcome } = result;
  const violations = violationsOf(finding);
  const undecided = search?.undecided ?? (shown?.valid === 'unknown' ? [shown] : []);
  const context = { finding, folder, limit: maxCharacters / Math.max(1, violations.length) };
  const cases = [
    ...violations.map((entry) => failureCase(entry, context)),
    // Telling all of them would let the page grow with the search.
    ...undecided.map((run) => undecidedCase(run, context, violations.length === 0 && run === undecided[0])),
  ];
  const gaps = [...leftOutBy(result), ...coverageOf(result).remarks];
  return {
    id: finding.pattern.id,
    status: displayStatus(finding),
    summary: summaryOf(finding, result, cases, suite),
    replay: cases.length === 0 && search === undefined ? findingReplay(finding) : undefined,
    warnings: suite.warnings ?? [],
    cases,
    undecided: Math.max(result.inconclusive, undecided.length),
    // A search that a new failure has ended was not meant to cover everything.
    gaps: outcome === 'FAIL' && finding.accepted === undefined ? [] : gaps.map(sentence),
    promises: promisesOf(finding),
    coverage: coveragePage(finding, result),
    environment: [
      ['world', finding.world === 'sim' ? 'simulator (virtual time)' : finding.world],
      ['implements', finding.pattern.contract?.mechanism ?? ''],
      ['base seed', seedText(suite.baseSeed)],
      ...Object.entries(suite.environment),
      ['pitchpole', suite.version],
      ['run', suite.id],
    ],
  };
}

function summaryOf(
  finding: Finding,
  result: TestResult,
  cases: readonly Case[],
  suite: SuiteResult,
): string | undefined {
  const { outcome, search, tried, because, inconclusive } = result;
  const runs = counted(tried, search === undefined ? 'run' : 'trial');
  if (outcome === 'PASS') return `No violation in ${runs}.`;
  const failures = cases.filter(({ anomaly }) => anomaly !== undefined).length;
  if (violationOf(finding) !== undefined) {
    const undecided = inconclusive > 0 ? `, and ${formatCount(inconclusive)} without a verdict` : '';
    return cases.length === 1 ? undefined : `${counted(failures, 'distinct failure')} in ${runs}${undecided}.`;
  }
  // The cases give the reasons.
  const isExplained = outcome === 'INCONCLUSIVE' && cases.length > failures && !suite.interrupted && !suite.missing;
  return isExplained ? `${formatCount(inconclusive)} of ${runs} had no verdict.` : sentence(because);
}

interface Context {
  readonly finding: Finding;
  readonly folder: string | undefined;
  readonly limit: number;
}

function failureCase(entry: ViolationEntry, context: Context): Case {
  const { status, anomaly, run, result, text, replay } = entry;
  const [failure] = result.search?.failures ?? [];
  const original = shrinkageOf(entry, context.finding)?.original;
  const alike = (failure?.others ?? []).flatMap((other) => commandFor(other, context) ?? []);
  // Without a search, each anomaly is a case of its own.
  const others = failure ? run.verdicts.flatMap(({ anomalies }) => anomalies) : [];
  return {
    status,
    sentence: text,
    label: status === 'known' ? 'A known failure.' : '',
    replay,
    guarantee: [anomaly.counterexample && 'Linearizability.', guaranteeOf(anomaly.name)].filter(Boolean).join(' '),
    histories:
      original === undefined
        ? fileOf('History', run)
        : [...fileOf('Shrunk history', run), ...fileOf('Original history', result.shown)],
    origin: originOf(entry),
    otherRuns: [
      ...(original === undefined ? [] : [['The original run', original] as const]),
      ...alike.map((command) => ['After other faults, and perhaps for another reason', command] as const),
    ],
    otherAnomalies: groupsOf(others, ({ name }) => name)
      .filter(([{ name }]) => name !== anomaly.name)
      .map(([{ because }]) => sentence(because)),
    anomaly,
    ...told(run, anomaly, context),
  };
}

function fileOf(name: string, run: RunResult | undefined): Case['histories'] {
  const file = run?.file ?? run?.compressedFile;
  return file === undefined ? [] : [[name, file]];
}

function originOf({ run, result }: ViolationEntry): string {
  const { search, failedSeeds, tried } = result;
  const [failure] = search?.failures ?? [];
  const shrunk = shrunkBySteps(result);
  const seed = seedText((result.shown ?? run).seed);
  const found = failure
    ? `Found after ${durationText(failure.foundAfterMs * 1e6)} on seed ${seed}, in ${formatCount(failure.trials)} of ${counted(tried, 'trial')}.`
    : `Found on seed ${seed}.${tried > 1 ? ` ${formatCount(failedSeeds.length)} of ${counted(tried, 'run')} failed.` : ''}`;
  return [
    found,
    ...(shrunk?.run === run ? [`Shrunk to ${shrunkSize(shrunk)}.${closingStepsRemark(shrunk)}`] : []),
    ...(run.unrepeatable === undefined ? [] : [sentence(`it may not replay: ${run.unrepeatable}`)]),
  ].join(' ');
}

const closingStepsRemark = ({ run: { history }, steps = 0 }: ShrunkRun): string =>
  history !== undefined && toldSteps(history).length > steps
    ? ' Any further steps below only heal and read the nodes, or run in the background.'
    : '';

const undecidedCase = (run: RunResult, context: Context, isTold: boolean): Case => ({
  status: 'unknown',
  sentence: sentence(whyInconclusive(run)),
  label: `Seed ${seedText(run.seed)}.`,
  replay: commandFor(run, context) ?? findingReplay(context.finding),
  histories: fileOf('History', run),
  origin: '',
  otherRuns: [],
  otherAnomalies: [],
  ...(isTold && told(run, undefined, context)),
});

function told(run: RunResult, anomaly: Anomaly | undefined, context: Context): Pick<Case, 'history' | 'trace'> {
  if (run.history === undefined) return {};
  const stored = readTrace(run, context.folder);
  const history = withMasked(run.history, stored?.trace);
  const inspect = history.header.linux && commandFor(run, context, 'inspect');
  return { history, trace: caseTrace({ history, anomaly, stored, files: run.logs, inspect, limit: context.limit }) };
}

function commandFor(run: RunResult, { finding, folder }: Context, command?: 'inspect'): string | undefined {
  const file = run.file ?? run.compressedFile;
  const path = run.replayFile ?? (file && folder && join(folder, file));
  return path && storedReplay(path, finding, command);
}
