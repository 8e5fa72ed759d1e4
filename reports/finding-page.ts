/** The data of a finding's HTML page. */

import { sumBy } from 'es-toolkit';
import { counted, formatCount } from '../harness/core/measure/format.ts';
import type { ShrunkRun } from '../harness/core/model/finding.ts';
import type { DocumentCard } from '../harness/core/model/target.ts';
import type { Nanos, WorldKind } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { describeSearch } from '../harness/core/search/trials.ts';
import { isOutage } from '../harness/core/test/anomalies.ts';
import { defined } from '../harness/core/util/defined.ts';
import { seedText } from '../harness/core/util/random.ts';
import type { ClaimFinding, Finding, RunResult, SuiteResult, TestResult } from '../targets/catalogue/results.ts';
import type { StabilityMap } from '../targets/catalogue/stability/model.ts';
import { earliestFirst } from './blame.ts';
import { type Breakdown, breakdownOf } from './breakdown.ts';
import { scenarioLines, symptomLines } from './contract.ts';
import { type Entry, openPointsOf, repeatLines, shrinkageOf, violationsOf } from './entries.ts';
import { exemptionLines } from './exemptions.ts';
import {
  byFailure,
  decisiveTest,
  decisiveVariant,
  displayStatus,
  findingReplay,
  findingSentence,
  findingSituation,
  firstAnomaly,
  isSabotage,
  minSuccessRateText,
  runOf,
  runsOf,
  shrunkBySteps,
  shrunkSize,
  testReplay,
  testSentence,
  testStatus,
  violationOf,
} from './model.ts';
import { storedReplay } from './replay-command.ts';
import { type RunPage, runPage } from './run-page.ts';
import type { DisplayStatus } from './status.ts';
import type { Summary } from './summary.ts';
import {
  documentationText,
  durationText,
  sentence,
  timestampText,
  type VariantName,
  variantDifferences,
} from './text.ts';
import { type Traffic, trafficOf } from './traffic.ts';
import { type Cell, cellsOf } from './variants/cells.ts';
import { type Divergence, divergenceOf } from './variants/divergence.ts';
import { waterfallOf } from './waterfall/rows.ts';

export interface FlawPage {
  readonly name: string;
  readonly about: string;
  readonly status: DisplayStatus;
  readonly because: string;
  /** What happened, in one sentence, with the values. */
  readonly sentence: string;
  /** False for a control, a sabotage and a user's own program. */
  readonly hasBuggyVariant: boolean;
  readonly switches: readonly { readonly name: string; readonly fixed: string; readonly buggy: string }[];
  readonly cells: readonly Cell[];
  readonly tried: string;
  readonly signal?: { readonly name: string; readonly quote: string };
  /** Whether the behaviour contradicts the library's documentation. */
  readonly documentation?: string;
  /** The recommended resolution, and its effect in this run. */
  readonly resolution?: { readonly quote: string; readonly outcome: string; readonly file?: string };
  readonly claims: readonly ClaimFinding[];
  readonly buggy?: RunPage;
  readonly fixed?: RunPage;
  /** Each variant's outcomes by node and by action, over all of its operations. */
  readonly breakdowns: Readonly<Partial<Record<VariantName, Breakdown>>>;
  /** How long each variant took to recover from its faults. Empty without a run. */
  readonly recovery: string;
  /** The minimized failing run. */
  readonly shrunk?: RunPage;
  /** The size of the original run, and when the failure became inevitable. */
  readonly shrinkage?: Omit<ShrunkRun, 'run'> & { readonly size: string };
  /** The variant whose evidence is shown: the fixed one if it regressed. */
  readonly primary: VariantName;
  readonly divergence?: Divergence;
  readonly stability?: StabilityMap;
  readonly traffic?: Traffic;
}

export type ListedEntry = Entry & {
  readonly hasComparison?: boolean;
  /** The name of its anomaly, if the first section draws that below its main one. */
  readonly drawnAs?: string;
};

export interface FindingPage {
  readonly id: string;
  readonly title: string;
  /** The mechanism that a service implements. */
  readonly contract?: string;
  readonly target: string;
  readonly world: WorldKind;
  readonly status: DisplayStatus;
  readonly sentence: string;
  /** Under which circumstances a violation happened. Absent for any other result. */
  readonly situation?: string;
  readonly violations: readonly ListedEntry[];
  readonly openPoints: readonly ListedEntry[];
  readonly warnings: readonly string[];
  /** How often the run had the violation. For a contract, also its advice, and the scenarios without a heading of their own. */
  readonly others: readonly string[];
  readonly replay?: string;
  readonly facts: readonly (readonly [name: string, value: string])[];
  readonly card?: DocumentCard;
  readonly source?: string;
  readonly flaws: readonly FlawPage[];
  readonly environment: readonly (readonly [name: string, value: string])[];
  readonly version: string;
  readonly run: string;
  readonly index: string;
}

export function findingPage(finding: Finding, suite: SuiteResult): FindingPage {
  const sections = sectionsOf(finding);
  // After a merge, the run that a test of points shows need not be that of its first section.
  const asShown = { ...finding, tests: sections };
  const violations = violationsOf(finding);
  const situation = findingSituation(asShown, suite);
  const { card, contract, source = card?.section } = finding.pattern;
  const sample = finding.tests.map((result) => runOf(result)?.history).find((history) => history !== undefined);
  const flaws = sections.map((result) => flawPage(result, finding, suite));
  // The headline of a flaw that was reproduced is that of its shrunk run.
  const headline =
    finding.outcome === 'PASS' ? flaws[sections.indexOf(decisiveTest(asShown) as TestResult)] : undefined;
  const replay = headline?.shrunk?.replay ?? findingReplay(asShown);
  const drawn = flaws[0]?.[flaws[0].primary]?.others ?? [];
  return {
    id: finding.pattern.id,
    title: finding.pattern.title,
    target: finding.target,
    world: finding.world,
    status: displayStatus(finding),
    sentence: findingSentence(asShown),
    violations: violations.map(({ status, name, text, replay, anomaly }) => ({
      status,
      name,
      text,
      replay,
      hasComparison: anomaly.comparison !== undefined,
      ...(drawn.some((other) => other.anomaly.name === anomaly.name) && { drawnAs: anomaly.name }),
    })),
    openPoints: openPointsOf(finding),
    warnings: suite.warnings ?? [],
    others: [
      ...violations.slice(0, 1).flatMap(repeatLines),
      ...violations
        .flatMap((entry) => shrinkageOf(entry, finding) ?? [])
        .map(({ size, original }) => `Shrunk to ${size}, from: \`${original}\``),
      ...finding.tests.flatMap(({ search, outcome }) =>
        search && outcome !== 'PASS' ? sentence(describeSearch(search)) : [],
      ),
      ...exemptionLines([finding]).map(sentence),
      ...symptomLines(finding),
      ...(finding.outcome === 'FAIL'
        ? []
        : scenarioLines({ ...finding, tests: finding.tests.length === 1 ? finding.tests : [] })),
    ],
    ...defined({ replay, situation, contract: contract?.mechanism }),
    facts: [
      ['world', finding.world === 'sim' ? 'simulator (virtual time)' : finding.world],
      ...(sample === undefined ? [] : [['nodes', sample.header.nodes.join(' ')] as const]),
      ...(contract === undefined ? [] : [['implements', contract.mechanism] as const]),
      ...(sample === undefined || contract !== undefined
        ? []
        : [['workload', `${sample.header.workload}, ${sample.header.concurrency} clients`] as const]),
      ['base seed', seedText(suite.baseSeed)],
      ['operations', formatCount(sum(finding.tests, 'operations'))],
      ['faults injected', formatCount(sum(finding.tests, 'faults'))],
      [finding.world === 'sim' ? 'duration (real time)' : 'duration', durationText(finding.milliseconds * 1e6)],
    ],
    ...defined({ card, source }),
    flaws,
    environment: Object.entries(suite.environment),
    version: suite.version,
    run: suite.id,
    index: 'index.html',
  };
}

/** Each test has a section of the page, and that of the headline's violation comes first. A test of points or a search with several violations has one for each. */
export function sectionsOf(finding: Finding): readonly TestResult[] {
  const first = violationOf(finding);
  const tests = finding.tests.toSorted((a, b) => Number(b === first) - Number(a === first));
  return tests.flatMap((result) => {
    const parts = byFailure(result);
    if (parts.length > 1)
      return parts.map((part, index) => ({ ...part, test: { ...part.test, name: `failure-${index + 1}` } }));
    const failed = result.sweep === undefined ? [] : [...new Set(violationsOf(finding).map(({ run }) => run))];
    if (failed.length < 2) return [{ ...result, ...defined({ shown: failed[0] }) }];
    return failed.map((shown, index) => ({ ...result, shown, test: { ...result.test, name: `failure-${index + 1}` } }));
  });
}

const sum = (tests: readonly TestResult[], what: 'operations' | 'faults'): number =>
  sumBy(tests, (result) => result[what]);

function flawPage(result: TestResult, finding: Finding, suite: SuiteResult): FlawPage {
  const { test, buggy: ofBuggy } = result;
  const shown = runOf(result, 'fixed');
  const decisive = decisiveVariant(result);
  // A run that threw has no result to show.
  const primary = runOf(result) === undefined && ofBuggy?.shown !== undefined ? 'buggy' : decisive;
  const run = (variant: VariantName, like?: Summary): RunPage | undefined => {
    const found = runOf(result, variant);
    if (found === undefined) return undefined;
    const page = runPage(earliestFirst(found), variant, result, testReplay(finding, result, variant) ?? '', like);
    return withWaterfalls(page, found, result, finding);
  };
  const first = run(primary);
  const second = run(primary === 'fixed' ? 'buggy' : 'fixed', first?.summary);
  const [buggy, fixed] = primary === 'buggy' ? [first, second] : [second, first];
  const hasBuggyVariant = ofBuggy !== undefined && !isSabotage(result);
  const divergence = hasBuggyVariant ? divergenceOf(ofBuggy.shown?.history, shown?.history) : undefined;
  const { signal, flaw } = test;
  const least = minSuccessRateText([result]);
  const succeeded = least === undefined ? '' : `; ${least} of the operations in each passing run succeeded`;
  // A test of points has no load, and holds requests on purpose, so its rates and latencies mean nothing.
  const breakdowns =
    result.sweep !== undefined ? {} : defined({ buggy: breakdown(ofBuggy?.shown), fixed: breakdown(shown) });
  return {
    name: test.name,
    about: test.about,
    status: testStatus(result),
    because: sentence(result.because),
    sentence: testSentence(result),
    hasBuggyVariant,
    switches:
      ofBuggy?.shown !== undefined && shown !== undefined
        ? variantDifferences(shown.variant, ofBuggy.shown.variant)
        : Object.entries(flaw?.switches ?? {}).map(([name, value]) => ({
            name,
            fixed: '(reference)',
            buggy: JSON.stringify(value),
          })),
    cells: cellsOf(result, finding, suite),
    tried: hasBuggyVariant
      ? `${counted(ofBuggy.tried, 'buggy run')}, ${counted(result.tried, 'fixed run')}${succeeded}`
      : `${counted(runsOf(result), 'run')}${succeeded}`,
    ...(signal && { signal: { name: signal.name, quote: signal.quote } }),
    ...(flaw?.documentation && { documentation: documentationText(flaw.documentation) }),
    ...defined({ resolution: resolutionOf(result, finding) }),
    claims: result.claims ?? [],
    ...defined({ buggy, fixed }),
    breakdowns,
    recovery: recoveryText(defined({ buggy, fixed }), breakdowns),
    ...(shrunkBySteps(result) === undefined && shrunkOf(result, finding, suite.id)),
    primary,
    ...defined({ divergence, stability: result.stability, traffic: shown?.history && trafficOf(shown.history) }),
  };
}

/** As many as fit on a laptop's first screen. */
const maxWaterfallRows = 16;

function withWaterfalls(page: RunPage, run: RunResult, result: TestResult, { pattern }: Finding): RunPage {
  if (pattern.contract === undefined) return page;
  const others = (page.others ?? []).map((other) => ({ ...other, ...waterfallIn(run, other.anomaly) }));
  return { ...page, ...waterfallIn(run, firstAnomaly(run, result)), others };
}

function waterfallIn({ history }: RunResult, anomaly: Anomaly | undefined): Pick<RunPage, 'waterfall'> {
  if (anomaly === undefined || history === undefined) return {};
  const waterfall = waterfallOf(history, anomaly, maxWaterfallRows);
  return waterfall.rows.length === 0 ? {} : { waterfall };
}

const breakdown = (run: RunResult | undefined): Breakdown | undefined =>
  run?.history &&
  breakdownOf(
    run.history,
    run.verdicts.map(({ checker }) => checker),
  );

function recoveryText(runs: Pick<FlawPage, VariantName>, breakdowns: FlawPage['breakdowns']): string {
  const texts = (['buggy', 'fixed'] as const).flatMap((variant) => {
    const run = runs[variant];
    if (run === undefined) return [];
    return `${runs.buggy && runs.fixed ? `${run.name}: ` : ''}${recovery(run, breakdowns[variant])}`;
  });
  return texts.join(', ');
}

function recovery({ verdicts }: RunPage, breakdown: Breakdown | undefined): string {
  // The times are only those of the faults after which an operation succeeded.
  const outage = verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => isOutage(name));
  if (outage !== undefined) return `did not recover in time (${outage.name})`;
  const times = (breakdown?.recoveries ?? []).flatMap(({ afterHeal }) => afterHeal ?? []);
  if (times.length === 0) return 'not measured';
  const slowest = Math.max(...times);
  return times.length === 1
    ? `${durationText(slowest)} after the fault ended`
    : `at most ${durationText(slowest)} after each of ${times.length} faults ended`;
}

function resolutionOf({ buggy }: TestResult, { pattern }: Finding): FlawPage['resolution'] {
  const { resolution } = pattern;
  if (resolution === undefined || buggy?.resolved === undefined) return undefined;
  const { at, took, without, run } = buggy.resolved;
  const recovery = (time: Nanos | undefined): string =>
    time === undefined ? 'did not recover in this run' : `recovered after ${durationText(time)}`;
  const outcome = `${resolution.about} at ${timestampText(at)}, when the signal fired. The system ${recovery(took)}; without the resolution it ${recovery(without)}`;
  return { quote: resolution.quote, outcome, ...defined({ file: run.file ?? run.compressedFile }) };
}

function shrunkOf(result: TestResult, finding: Finding, run: string): Pick<FlawPage, 'shrunk' | 'shrinkage'> {
  if (result.shrunk === undefined || (decisiveVariant(result) === 'fixed' && result.buggy?.shown !== undefined))
    return {};
  const { run: small, ...shrinkage } = result.shrunk;
  const file = small.file ?? small.compressedFile;
  const replay =
    file === undefined
      ? (testReplay(finding, result, 'buggy') ?? '')
      : storedReplay(small.replayFile ?? `.pitchpole/runs/${run}/${file}`, finding);
  const page = runPage(earliestFirst(small), 'shrunk', result, replay, undefined);
  return {
    shrunk: withWaterfalls(page, small, result, finding),
    shrinkage: { ...shrinkage, size: shrunkSize(result.shrunk) },
  };
}
