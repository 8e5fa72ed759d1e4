/** Runs one seed under many fault plans. There may be thousands, so each result is kept small. */

import type { FaultPlan } from '#harness/core/model/target';
import type { CrashResult } from '#harness/loop/workers/task';
import type { FullRunResult } from '#harness/run/run';
import type { RunResult } from '../results.ts';

export interface FaultPlansResult {
  readonly kind: 'fault-plans';
  /** In the order of the plans. */
  readonly runs: readonly PlanOutcome[];
}

export interface PlanOutcome extends Pick<RunResult, 'valid' | 'anomalies' | 'doubts'> {
  readonly skipped: readonly { readonly nemesis: string; readonly because: string }[];
}

export async function tryFaultPlans(
  plans: readonly (readonly FaultPlan[])[],
  run: (plan: readonly FaultPlan[]) => Promise<FullRunResult | CrashResult>,
): Promise<FaultPlansResult | CrashResult> {
  const runs: PlanOutcome[] = [];
  for (const plan of plans) {
    const result = await run(plan);
    if ('kind' in result) return result;
    const { valid, anomalies, verdicts, history } = result;
    // Without a warning, the summaries of the inconclusive checkers are the only explanation.
    const inconclusive = verdicts.filter((verdict) => verdict.valid === 'unknown').map(({ summary }) => summary);
    const doubts = result.doubts.length > 0 ? result.doubts : inconclusive;
    const skipped = history.faults.flatMap((fault) =>
      fault.skipped === undefined ? [] : { nemesis: fault.nemesis, because: fault.skipped },
    );
    runs.push({ valid, anomalies, doubts, skipped });
  }
  return { kind: 'fault-plans', runs };
}
