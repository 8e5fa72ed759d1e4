/** Splits the result of a pattern into what every reporter lists: each distinct violation, and the points without a verdict. */

import { storedRoundsOf } from '../harness/core/measure/episodes.ts';
import { counted, formatCount } from '../harness/core/measure/format.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { isKnown } from '../harness/core/test/known.ts';
import { groupsOf } from '../harness/core/util/groups.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../targets/catalogue/results.ts';
import { earliestFirst, urgencyOf } from './blame.ts';
import { anomalyReplay } from './kept-disk.ts';
import {
  byFailure,
  displayStatus,
  findingExplanation,
  findingReplay,
  firstAnomaly,
  runOf,
  shrunkBySteps,
  shrunkSize,
  sweepOf,
  testReplay,
  testStatus,
  violationOf,
} from './model.ts';
import { pointReplay, storedReplay } from './replay-command.ts';
import type { DisplayStatus } from './status.ts';
import { sentence, visible } from './text.ts';

export interface Entry {
  readonly status: DisplayStatus;
  /** Tells it from the pattern's other entries, and is the same in every run. Absent if it stands for the whole pattern. */
  readonly name?: string;
  readonly text: string;
  readonly replay: string | undefined;
  /** The steps that led to it and the states of the nodes, if its run has stored rounds. */
  readonly reproduction?: readonly string[] | undefined;
}

export interface ViolationEntry extends Entry {
  readonly name: string;
  readonly anomaly: Anomaly;
  /** How many like it the run lists, including itself. */
  readonly times: number;
  readonly run: RunResult;
  readonly result: TestResult;
}

/** The first entry has the status of the pattern. */
export function entriesOf(finding: Finding, suite: Pick<SuiteResult, 'findings'>): readonly [Entry, ...Entry[]] {
  const status = displayStatus(finding);
  const violations = violationsOf(finding);
  const open = openPointsOf(finding);
  const whole = { status, text: findingExplanation(finding, suite), replay: findingReplay(finding) };
  const [first, ...others] = violations;
  if (first === undefined || violationOf(finding) === undefined) return [whole, ...violations, ...open];
  const told = { ...whole, reproduction: first.reproduction };
  if (others.length === 0) return [told, ...open];
  return [sweepOf(finding) === undefined ? { ...told, name: first.name } : { ...first, status }, ...others, ...open];
}

/** The most urgent first. */
export function violationsOf(finding: Finding): ViolationEntry[] {
  const decisive = violationOf(finding);
  const tests = finding.tests.toSorted((a, b) => Number(b === decisive) - Number(a === decisive));
  const all = tests
    .flatMap(byFailure)
    .flatMap((result) => failedRunsOf(result).flatMap((run) => violationsIn(run, result, finding)));
  const isAccepted = ({ status }: Entry): number => Number(status === 'known');
  return groupsOf(all, ({ name }) => name)
    .flatMap(byExplanation)
    .sort((a, b) => isAccepted(a) - isAccepted(b) || urgencyOf(a.anomaly) - urgencyOf(b.anomaly));
}

/** Keeps the first of some entries with one name. Crashes with different explanations each stay, with their signatures as a suffix. */
function byExplanation(entries: readonly ViolationEntry[]): ViolationEntry[] {
  const distinct = groupsOf(entries, ({ anomaly }) => anomaly.signature ?? '').map(([first]) => first);
  if (distinct.length === 1) return distinct;
  return distinct.map((entry) => ({ ...entry, name: [entry.name, entry.anomaly.signature ?? []].flat().join(' #') }));
}

/** Points that are inconclusive for the same reason share an entry. */
export function openPointsOf(finding: Finding): Entry[] {
  const { points = [], runs = [] } = sweepOf(finding) ?? {};
  const [run] = runs;
  const open = points.filter(({ outcome }) => outcome === 'INCONCLUSIVE');
  return groupsOf(open, ({ because = '' }) => because).map(([{ id, window, because }, ...more]) => ({
    status: 'unknown',
    name: visible(id),
    text:
      sentence(because ?? window) +
      (more.length === 0 ? '' : ` The same goes for ${counted(more.length, 'more point')}.`),
    replay: run && pointReplay(finding, run.seed, id),
  }));
}

function failedRunsOf(result: TestResult): readonly RunResult[] {
  if (result.sweep !== undefined) return result.sweep.runs.filter(({ valid }) => valid === 'invalid');
  const run = runOf(result);
  if (run?.valid === 'invalid' && result.search !== undefined) return [run];
  // The original of a shrunk run may have further anomalies.
  return run !== undefined && result.failure === 'violation' ? [...new Set([run, result.shown ?? run])] : [];
}

function violationsIn(run: RunResult, result: TestResult, finding: Finding): ViolationEntry[] {
  const main = firstAnomaly(run, result);
  const named = earliestFirst(run)
    .verdicts.flatMap(({ checker, anomalies }) =>
      anomalies.map((anomaly) => ({ anomaly, name: entryName(anomaly, checker) })),
    )
    .sort((a, b) => Number(b.anomaly === main) - Number(a.anomaly === main));
  const failed = (result.sweep ?? result.search) === undefined ? testStatus(result) : 'broken';
  const replay =
    run.replayFile === undefined ? testReplay(finding, result, 'fixed') : storedReplay(run.replayFile, finding);
  const groups = groupsOf(named, ({ name }) => name);
  // A search has told its failures apart already.
  return (result.search === undefined ? groups : groups.slice(0, 1)).map((same) => {
    const [{ anomaly, name }] = same;
    return {
      status: finding.accepted !== undefined || isKnown(anomaly, result.known) ? 'known' : failed,
      name,
      text: sentence(anomaly.because),
      replay: result.sweep === undefined ? replay : anomalyReplay(finding, run, anomaly),
      reproduction: anomaly === main && run === runOf(result) ? reproductionIn(run, anomaly) : undefined,
      anomaly,
      times: same.length,
      run,
      result,
    };
  });
}

/** Returns the steps that led to an anomaly. Only the earliest anomaly of each name has them. */
export function reproductionIn({ verdicts, history }: RunResult, { name }: Anomaly): readonly string[] | undefined {
  if (storedRoundsOf(history) === undefined) return undefined;
  return verdicts.flatMap(({ anomalies }) => anomalies).find((one) => one.name === name && one.reproduction)
    ?.reproduction;
}

type Named = { readonly [Field in 'id' | 'name' | 'point']?: string | undefined };

export function entryName({ id, name, point }: Named, checker: string | undefined): string {
  if (id !== undefined) return visible(id);
  return visible(`${name}${checker === name ? '' : ` (${checker})`}${point === undefined ? '' : ` at ${point}`}`);
}

/** Says how often it occurred. A checker lists only its first anomalies. */
export function repeatLines({ times, result: { search } }: ViolationEntry): string[] {
  const [failure] = search?.failures ?? [];
  if (search && failure) {
    const others = (failure.others ?? []).flatMap(({ file }) => file ?? []).map((file) => `\`${file}\``);
    return [
      `It occurred in ${formatCount(failure.trials)} of ${counted(search.trials, 'trial')}.`,
      ...(others.length === 0 ? [] : [`After other faults, and perhaps for another reason: ${others.join(', ')}.`]),
    ];
  }
  return times > 1 ? [`The run has at least ${counted(times - 1, 'more violation')} like it.`] : [];
}

/** For a run that was shrunk by its steps: its size, and the command that replays the original. */
export function shrinkageOf(
  { run, result }: ViolationEntry,
  finding: Finding,
): { size: string; original: string } | undefined {
  const shrunk = shrunkBySteps(result);
  const file = result.shown?.replayFile;
  if (shrunk?.run !== run || file === undefined || file === run.replayFile) return undefined;
  return { size: shrunkSize(shrunk), original: storedReplay(file, finding) };
}

/** `shop/races`, or `shop/races: race/buy.pay`. */
export const entryTitle = ({ pattern }: Finding, { name }: Entry): string =>
  name === undefined ? pattern.id : `${pattern.id}: ${name}`;
