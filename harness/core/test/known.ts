/** Tells the violations that `knownFailures` accepts from the others, which the reports must show first. */

import { isCrash } from '../exemptions/fatal-exits.ts';
import type { KnownViolation, RunResult, TestResult } from '../model/finding.ts';
import type { History } from '../model/types.ts';
import type { Anomaly, Checker } from '../model/verdict.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';

/** A crash is accepted only by its ID, because its name is that of every other crash. */
export function isKnown({ name, id }: Pick<Anomaly, 'name' | 'id'>, known: readonly KnownViolation[] = []): boolean {
  if (isCrash({ name, ...defined({ id }) })) return id !== undefined && known.some(({ finding }) => finding === id);
  return known.some(({ anomaly, finding }) => allows(anomaly, name) && allows(finding, id));
}

/** The first of each crash. */
export function distinctCrashesIn(runs: readonly RunResult[]): NonNullable<TestResult['crashes']> {
  const crashes = runs
    .flatMap(({ verdicts }) => verdicts)
    .flatMap(({ anomalies }) => anomalies.filter(isCrash))
    .flatMap(({ name, id, because }) => (id === undefined ? [] : [{ name, id, because }]));
  return groupsOf(crashes, ({ id }) => id).map(([first]) => first);
}

const allows = (wanted: string | undefined, actual: string | undefined): boolean =>
  wanted === undefined || wanted === actual;

export const unacceptedIn = (run: RunResult | undefined, known: readonly KnownViolation[] | undefined): Anomaly[] =>
  (run?.verdicts ?? []).flatMap(({ anomalies }) => anomalies).filter((anomaly) => !isKnown(anomaly, known));

/** The first run with a violation that is not accepted, or else the first one. */
export const firstUnaccepted = (
  runs: readonly RunResult[],
  known: readonly KnownViolation[] | undefined,
): RunResult | undefined => runs.find((run) => known === undefined || unacceptedIn(run, known).length > 0) ?? runs[0];

/** The anomalies that are not accepted, or all if every one is. */
export function mostRelevant(anomalies: readonly Anomaly[], known?: readonly KnownViolation[]): readonly Anomaly[] {
  const unaccepted = anomalies.filter((anomaly) => !isKnown(anomaly, known));
  return unaccepted.length > 0 ? unaccepted : anomalies;
}

/** The names of a run's `mostRelevant` anomalies, sorted. */
export function relevantNames({ verdicts }: Pick<RunResult, 'verdicts'>, known?: readonly KnownViolation[]): string[] {
  const all = verdicts.flatMap(({ anomalies }) => anomalies);
  return [...new Set(mostRelevant(all, known).map(({ name }) => name))].sort();
}

/** The anomalies that a rule finds in a history, without those that were known when its run began. */
export const newAnomaliesIn = (history: History, rule: Checker): Anomaly[] =>
  rule.check(history).anomalies.filter((anomaly) => !isKnown(anomaly, history.header.changed?.known));
