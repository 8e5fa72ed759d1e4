/** Repeats a simulated run up to one moment, to look inside its nodes. */
import type { History, Nanos } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import type { TrialProbes } from '../core/model/world.ts';
import { seenAt } from '../core/search/lead-up.ts';
import type { StoppedRun } from '../core/trace/inside.ts';

/** The evidence of `no-recovery` may end with the last heal, when a node has not even started. It lasts until the end. */
export const momentOf = (history: History, anomaly: Anomaly): Nanos =>
  anomaly.name === 'no-recovery' ? history.endedAt : seenAt(history, anomaly);

/** Resolves to the result of `look`, or to undefined if the run ends earlier. */
export async function lookAt<Seen>(
  at: Nanos,
  look: (run: StoppedRun) => Seen,
  perform: (probes: TrialProbes) => Promise<unknown>,
  afterwards: 'end' | 'resume' = 'end',
): Promise<Seen | undefined> {
  let outcome: { readonly seen: Seen } | { readonly error: unknown } | undefined;
  function onStop(run: StoppedRun): void {
    try {
      outcome = { seen: look(run) };
      if (afterwards === 'resume') return;
    } catch (error) {
      // A trial would take it for an error of its own, and return a result.
      outcome = { error };
    }
    throw new Error('the run has been looked at');
  }
  await perform({ stop: { at, look: onStop } }).catch((error: unknown) => {
    if (outcome === undefined || (afterwards === 'resume' && 'seen' in outcome)) outcome = { error };
  });
  if (outcome !== undefined && 'error' in outcome) throw outcome.error;
  return outcome?.seen;
}

/** Whether a stopped run has been the recorded one so far. Times are in nanoseconds, so nearly any difference shows. */
export function isSameUntil(at: Nanos, recorded: History, soFar: History): boolean {
  const timesIn = ({ operations }: History): string =>
    operations
      .flatMap(({ calledAt, returnedAt = at }) => [calledAt, returnedAt])
      .filter((time) => time < at)
      .join();
  return timesIn(recorded) === timesIn(soFar);
}
