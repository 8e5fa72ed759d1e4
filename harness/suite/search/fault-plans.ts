/** One run under many fault plans: what a worker makes of each is told in few words, since there are thousands. */
import type { RunResult } from '../../core/model/finding.ts';
import type { FaultPlan } from '../../core/model/target.ts';
import type { FullRunResult } from '../../run/run.ts';
import type { CrashResult } from '../workers/task.ts';

export interface FaultPlansResult {
  readonly kind: 'fault-plans';
  /** In their order. */
  readonly runs: readonly PlanOutcome[];
}

export interface PlanOutcome extends Pick<RunResult, 'valid' | 'anomalies' | 'doubts'> {
  /** Why faults were not done. */
  readonly skipped: readonly string[];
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
    // Where a checker has seen too little, its words are all there is.
    const unsure = verdicts.filter((verdict) => verdict.valid === 'unknown').map(({ summary }) => summary);
    const doubts = result.doubts.length > 0 ? result.doubts : unsure;
    const skipped = history.faults.flatMap((fault) =>
      fault.skipped === undefined ? [] : `${fault.nemesis}: ${fault.skipped}`,
    );
    runs.push({ valid, anomalies, doubts, skipped });
  }
  return { kind: 'fault-plans', runs };
}
