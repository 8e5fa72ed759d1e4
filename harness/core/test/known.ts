/** Tells the violations that `knownFailures` accepts from the others, which the reports must show first. */

import type { KnownViolation, RunResult } from '../model/finding.ts';
import type { Anomaly } from '../model/verdict.ts';

export const isKnown = ({ name, id }: Pick<Anomaly, 'name' | 'id'>, known: readonly KnownViolation[] = []): boolean =>
  known.some(({ anomaly, finding }) => allows(anomaly, name) && allows(finding, id));

const allows = (wanted: string | undefined, actual: string | undefined): boolean =>
  wanted === undefined || wanted === actual;

export const unacceptedIn = (run: RunResult | undefined, known: readonly KnownViolation[] | undefined): Anomaly[] =>
  (run?.verdicts ?? []).flatMap(({ anomalies }) => anomalies).filter((anomaly) => !isKnown(anomaly, known));

/** The first run with a violation that is not accepted, or else the first one. */
export const firstUnaccepted = (
  runs: readonly RunResult[],
  known: readonly KnownViolation[] | undefined,
): RunResult | undefined => runs.find((run) => known === undefined || unacceptedIn(run, known).length > 0) ?? runs[0];
