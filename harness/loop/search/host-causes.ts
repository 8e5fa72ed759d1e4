/** Finds out whether the host or pitchpole, and not the service, has left a run in real time without a verdict. */
import { firstMalfunction } from '../../core/faults/malfunction.ts';
import { firstFaultAt } from '../../core/measure/phases.ts';
import { whyNoSituation } from '../../core/measure/situation.ts';
import type { RunResult } from '../../core/model/finding.ts';
import { hostStallNote } from '../../core/model/steps.ts';

/** Only such a run is tried again. Another attempt must not hide any other doubt. */
export function isUndecidedByHost({ valid, verdicts, doubts, doubtsOfHost = 0, history }: RunResult): boolean {
  if (valid !== 'unknown' || history === undefined) return false;
  if (firstMalfunction(history) !== undefined) return true;
  const hasStalled = history.events.some(({ kind, name }) => kind === 'note' && name === hostStallNote);
  const hasNotBegun = whyNoSituation(verdicts) !== undefined && firstFaultAt(history) === Number.POSITIVE_INFINITY;
  if (hasStalled && hasNotBegun) return true;
  const undecided = verdicts.filter((verdict) => verdict.valid === 'unknown');
  return (
    undecided.length + doubts.length > 0 &&
    undecided.every(({ mayBeStall }) => mayBeStall) &&
    doubts.length === doubtsOfHost
  );
}
