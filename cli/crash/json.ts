/** The format of `pitchpole crash <service> --json`. */

import type { Coverage } from '../../harness/applications/points/learn/coverage.ts';
import type { Validity } from '../../harness/core/model/verdict.ts';
import type { Outcome } from '../../harness/core/test/outcome.ts';
import type { Sweep } from '../../harness/core/test/points.ts';
import { pageOf } from '../../reports/model.ts';
import { pointReplay } from '../../reports/replay-command.ts';
import { doubtsOf } from '../../reports/terminal/points.ts';
import type { Finding, RunResult, SuiteResult } from '../../targets/catalogue/results.ts';

export interface CrashResult extends Pick<Sweep, 'partial' | 'points' | 'notes'>, Pick<Finding, 'accepted'> {
  readonly service: string;
  readonly seed: number;
  readonly outcome: Outcome;
  /** Set if the outcome is `ERROR`. */
  readonly because?: string;
  readonly milliseconds: number;
  /** Of the last start of the service. Null if the test ended during discovery. */
  readonly calls: Coverage | null;
  /** How long late effects were watched for after the last point. */
  readonly watchedMilliseconds: number;
  readonly runs: readonly RunSummary[];
}

/** One start of the service. */
interface RunSummary {
  readonly valid: Validity;
  readonly faults: number;
  readonly violations: readonly Violation[];
  readonly doubts: readonly string[];
  readonly history: string;
  readonly report: string;
}

interface Violation {
  readonly anomaly: string;
  readonly because: string;
  /** Null if no fault is to blame. */
  readonly point: string | null;
  readonly replay: string;
}

export function crashJson({ findings, baseSeed, milliseconds }: SuiteResult, paths: readonly string[]): CrashResult {
  const finding = findings[0] as Finding;
  const { target: service, outcome, accepted, tests } = finding;
  const { partial = true, points = [], notes = [], details = {}, runs = [] } = tests[0]?.sweep ?? {};
  return {
    service,
    seed: baseSeed,
    outcome,
    ...(outcome === 'ERROR' && { because: tests[0]?.because ?? '' }),
    ...(accepted && { accepted }),
    milliseconds: Math.round(milliseconds),
    partial,
    points,
    calls: null,
    watchedMilliseconds: 0,
    ...details,
    notes,
    runs: runs.map((run) => summaryOf(run, finding, pageOf(finding, paths) ?? '')),
  };
}

const summaryOf = (run: RunResult, finding: Finding, report: string): RunSummary => ({
  valid: run.valid,
  faults: run.faults,
  violations: run.verdicts
    .flatMap(({ anomalies }) => anomalies)
    .map(({ name, because, point }) => ({
      anomaly: name,
      because,
      point: point ?? null,
      replay: pointReplay(finding, run.seed, point),
    })),
  doubts: doubtsOf(run),
  history: run.replayFile ?? '',
  report,
});
