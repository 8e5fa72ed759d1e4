/** Finds out whether the store can be tested, and records its script. */

import { filesIn } from '../../core/disks/disk.ts';
import { PageCache } from '../../core/disks/page-cache.ts';
import { lastItem } from '../../core/util/asserted.ts';
import { isInFirstStart, type Recording, recordingOf } from './recording.ts';
import { firstStart, Player, scriptOf } from './script.ts';
import { type Failure, fullPatience, Session, type StoreRun, shortPatience } from './session.ts';

/** No contract promises large values, so a store gets the first of these sizes that it takes. */
const maxSizes = [40_000, 6000, 160];

export interface Learned {
  readonly recording: Recording;
  /** What has ended the script early. Its own stop or kill may be the cause, and is then among the states. */
  readonly failure: Failure | undefined;
}

/** Rejects with the reason if the store cannot be tested. */
export async function learn(run: StoreRun): Promise<Learned> {
  await startUntraced(run);
  run.maxSize = await largestValue(run);
  const player = await startAfresh(run, 'it does not start afresh when its data folder is reset');
  const failure = await player.play(scriptOf(run.store).slice(firstStart.length));
  const trace = await run.node.freeze();
  const [unseen] = await run.node.endRecording();
  if (unseen !== undefined)
    throw new Error(`\`${unseen}\` changed without a system call that can be traced, as with io_uring`);

  const recording = recordingOf(trace, player.steps, player.session.soFar());
  const hasWritten = recording.moments.some((one) => !isInFirstStart(one) && one.operation.kind !== 'send');
  if (!hasWritten && (failure === undefined || filesIn(PageCache.after(trace).names).length === 0))
    throw new Error('it wrote nothing to its `dataFolder`');
  if (failure === undefined) return { recording, failure };
  const { from } = lastItem(player.steps);
  return {
    recording: { ...recording, moments: recording.moments.filter(({ operation }) => operation.at < from) },
    failure,
  };
}

/** The tracer makes a start with many files slow, and must not be blamed for a command that never works. */
async function startUntraced(run: StoreRun): Promise<void> {
  const session = new Session(run, fullPatience(run));
  const failure = await session.attempt(() => session.start());
  if (failure !== undefined) throw new Error(`its command does not start. ${failure.anomaly.because}`);
  await run.node.kill();
  await run.node.look();
}

async function startAfresh(run: StoreRun, otherwise: string): Promise<Player> {
  await run.node.record();
  const player = new Player(new Session(run, fullPatience(run)));
  const failure = await player.play(firstStart);
  if (failure !== undefined) throw new Error(`${otherwise}. ${failure.anomaly.because}`);
  return player;
}

/** It also shows that the client works, so that its mistakes do not read as findings. */
async function largestValue(run: StoreRun): Promise<number> {
  const { store, controls } = run;
  let failure: Failure | undefined;
  for (const size of maxSizes) {
    const { session } = await startAfresh(
      run,
      'it starts, but its `setup`, a first read or a start under the tracer fails',
    );
    let number = size;
    const client = session.clientWith(controls.random.split('sizes'), () => ++number);
    session.patience = size === maxSizes.at(-1) ? fullPatience(run) : 2 * shortPatience(run);
    failure = await session.attempt(async () => {
      await store.add(client);
      await store.addMany?.(client);
      await store.readAll(client);
    });
    if (failure === undefined) return size;
  }
  throw new Error(`it fails without any fault. ${failure?.anomaly.because}`);
}
