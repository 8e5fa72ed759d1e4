/** Plays a scenario's steps beside the load, and records whether their situation arose. */

import { hostStallNote, type StepControls, type Steps, situationNote, untestedNote } from '../../core/model/steps.ts';
import { GivenUp, pollInterval } from './controls.ts';
import { whileIdleTimeLasts } from './idle-time.ts';

/** Resolves when the load should end. */
export async function playSteps(steps: Steps, controls: StepControls): Promise<void> {
  void noteHostStalls(controls);
  try {
    await controls.sleep(0);
    const proof = await whileIdleTimeLasts(controls, steps.run({ ...controls, ...steps.addedControls }));
    controls.note(situationNote, { arose: true, because: proof ?? 'only the first steps were played' });
  } catch (error) {
    if (!(error instanceof GivenUp)) throw error;
    // A search cannot go on without a node that rightly refuses to work, but its rounds so far count.
    const refusing = steps.hasEpisodes ? (steps.mayRefuse?.(controls.soFar()) ?? []) : [];
    const arose = refusing.length > 0;
    const because = arose ? `${refusing.join(', ')} refused to work, so no further round was played` : error.message;
    if (arose && !controls.soFar().header.changed?.isTrial) controls.note(untestedNote, because);
    controls.note(situationNote, { arose, because });
  }
}

/** Goes on for as long as the controls do. */
export async function noteHostStalls({ cluster, now, sleep, note }: StepControls): Promise<void> {
  while (cluster.world !== 'sim') {
    const due = now() + pollInterval;
    await sleep(pollInterval);
    if (now() - due > pollInterval) note(hostStallNote, now() - due);
  }
}
