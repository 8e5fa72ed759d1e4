/** Makes trials longer if their starts would otherwise take most of a search. */
import type { Nanos } from '../../core/model/types.ts';
import type { Effort } from './cost.ts';

/** Below this CPU time for a start, a fresh cluster for each short trial is worth its cost. */
const cheapStartMs = 2000;
/** How much more CPU time than its start the rounds of a trial should get. */
const roundsPerStart = 4;

/** About the simulated time of a short trial. */
const shortTrial: Nanos = 20e9;

/**
 * For how much simulated time the next trial draws rounds. Undefined if it should be a short one.
 * Its history stores the rounds, so a replay does not depend on this measurement.
 *
 * @param peers the trials so far
 */
export function lengthOfTrial(peers: Effort, timeLeft: Nanos): Nanos | undefined {
  const startMs = peers.startMs / Math.max(1, peers.trials);
  if (startMs < cheapStartMs) return undefined;
  const playedMs = Math.max(1, peers.cpuMs - peers.startMs);
  const wantedMs = Math.min(roundsPerStart * startMs, timeLeft / 1e6 - startMs);
  const wanted = Math.floor((wantedMs * peers.simulated) / playedMs / 1e9) * 1e9;
  return wanted > shortTrial ? wanted : undefined;
}
