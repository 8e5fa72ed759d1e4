/** Finds out whether the store can be tested, and records its script. */

import { filesIn } from '../core/disks/disk.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import { lastItem } from '../core/util/asserted.ts';
import { Baseline, DataElsewhere, startAfresh } from './baseline.ts';
import { isInFirstStart, type Recording, recordingOf } from './recording.ts';
import { firstStart, scriptOf } from './script.ts';
import { type Failure, fullTimeout, Session, type StoreRun, shortTimeout } from './session.ts';

export interface Learned {
  readonly baseline: Baseline;
  readonly recording: Recording;
  /** What has ended the script early. Its own stop or kill may be the cause, and is then among the states. */
  readonly failure: Failure | undefined;
}

/** Rejects with the reason if the store cannot be tested. */
export async function learn(run: StoreRun): Promise<Learned> {
  const baseline = new Baseline(run, await run.node.look());
  await startUntraced(run);
  await baseline.measure();
  // Also after a finding, because only the trace shows whether the store uses its data folder.
  const player = await startAfresh(run, run.node.record, 'it does not start under the tracer');
  if (baseline.hasNewFinding()) player.session.timeout = shortTimeout(run);
  const moves = scriptOf(run.store).slice(firstStart.length);
  const failure = await player.play(moves);
  if (failure !== undefined) run.observations.addAnomaly(failure.anomaly);
  const trace = await run.node.freeze();
  const [unseen] = await run.node.endRecording();
  if (unseen !== undefined)
    throw new Error(`\`${unseen}\` changed without a system call that can be traced, as with io_uring`);

  const recording = recordingOf(trace, player.steps, player.session.soFar());
  const hasWritten = recording.moments.some((one) => !isInFirstStart(one) && one.operation.kind !== 'send');
  if (!hasWritten && (failure === undefined || filesIn(PageCache.after(trace).names).length === 0))
    throw new DataElsewhere('it wrote nothing to its `dataFolder`');
  if (failure === undefined) return { baseline, recording, failure };
  const { from } = lastItem(player.steps);
  return {
    baseline,
    recording: { ...recording, moments: recording.moments.filter(({ operation }) => operation.at < from) },
    failure,
  };
}

/** The tracer makes a start with many files slow, and must not be blamed for a command that never works. */
async function startUntraced(run: StoreRun): Promise<void> {
  const session = new Session(run, fullTimeout(run));
  const failure = await session.attempt(() => session.start());
  if (failure !== undefined) throw new Error(`its command does not start. ${failure.anomaly.because}`);
  await run.node.kill();
  await run.node.look();
}
