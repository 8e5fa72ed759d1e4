/**
 * Waiting for a production time, such as a TTL of a day, in the simulator. That costs nothing only if nothing polls meanwhile.
 * The harness polls less and less often, but the timers of the service must all run, so they have an allowance.
 */
import type { Recorder } from '../../core/history/history.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import { type StepControls, untestedNote } from '../../core/model/steps.ts';
import type { Scenario } from '../../core/model/target.ts';
import type { HistoryHeader, Nanos } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';

export const skipsIdleTime = ({ steps }: Scenario, header: HistoryHeader): boolean =>
  header.world === 'sim' && steps?.waitsLong === true;

/** After this time, the pauses between polls grow by this share of the further wait. */
const backoff = { after: seconds(10), share: 0.05 };

export const growingPause = (usual: Nanos, waited: Nanos): Nanos =>
  Math.max(usual, Math.round(backoff.share * (waited - backoff.after)));

/** A number holds whole nanoseconds for 104 days. */
const longestRun = seconds(90 * 24 * 3600);
/** Redis, with its ten timers a second, uses these up in a few hours. */
const maxIdleEvents = 200_000;
/** Up to this many events are taken to belong to an operation, and not to a wait. */
const eventsPerOperation = 50;
/** Containers would wait this long too. */
const alwaysAllowed = seconds(600);

/** See `StepControls.idleTimeLeft`. */
export function idleTimeLeft(world: World, recorder: Recorder): number {
  if (world.now() < alwaysAllowed) return 1;
  const idleEvents = (world.programEvents?.() ?? 0) - eventsPerOperation * recorder.soFar().operations.length;
  return 1 - Math.max(world.now() / longestRun, idleEvents / maxIdleEvents);
}

/** Resolves with the result of `work`, or with undefined if the allowance is used up first. A pass is then partial. */
export function whileIdleTimeLasts<Result>(controls: StepControls, work: Promise<Result>): Promise<Result | undefined> {
  if (!controls.skipsIdleTime) return work;
  const { now, sleep, note, soFar } = controls;
  async function useUp(): Promise<undefined> {
    do await sleep(growingPause(alwaysAllowed, now()));
    while (controls.idleTimeLeft() > 0);
    const cause = now() < longestRun ? "because the service's own timers make waiting slow" : 'which is its limit';
    const isPartial = soFar().events.some(({ name }) => name === untestedNote);
    if (!isPartial)
      note(untestedNote, `the simulator stopped after ${formatDuration(now())}, ${cause}: test with shorter times`);
  }
  return Promise.race([work, useUp()]);
}
