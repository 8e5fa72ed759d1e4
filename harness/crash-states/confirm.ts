/** Decides what a failure in the model means, by repeating it on ext4, and failing that on XFS. */

import { type FileSystem, fileSystems } from '../core/disks/traced-store.ts';
import { lastItem } from '../core/util/asserted.ts';
import { checkState } from './check.ts';
import type { CrashState } from './plan.ts';
import { type Counting, crashForReal, NoFileSystem, type RealTry } from './real.ts';
import type { Recording } from './recording.ts';
import type { StoreRun } from './session.ts';

export type Confirmation =
  | { readonly result: 'confirmed'; readonly real: RealTry }
  /** The store crashed at the same moment, but the file system had kept more than the model. */
  | { readonly result: 'refuted' }
  | { readonly result: 'unknown'; readonly because: string }
  /** The host lacks a file system on which it may recur. */
  | { readonly result: 'untried'; readonly because: string };

const attempts: readonly Counting[] = ['in-step', 'all-equal', 'all-equal'];

export async function confirm(run: StoreRun, recording: Recording, state: CrashState): Promise<Confirmation> {
  let confirmation: Confirmation = { result: 'refuted' };
  for (const fileSystem of fileSystems) {
    const own = await confirmOn(fileSystem, run, recording, state).catch(unlessMounted);
    if (own.result === 'confirmed') return own;
    const leavesMoreOpen = confirmation.result === 'unknown' && own.result === 'untried';
    if (confirmation.result === 'refuted' || leavesMoreOpen) confirmation = own;
  }
  return confirmation;
}

async function confirmOn(
  fileSystem: FileSystem,
  run: StoreRun,
  recording: Recording,
  state: CrashState,
): Promise<Confirmation> {
  for (const counting of attempts) {
    const real = await crashForReal(run, recording, state, fileSystem, counting);
    if (real === undefined) continue;
    if (real.failure !== undefined) return { result: 'confirmed', real };
    // If the model passes this run too, its crash has missed the moment.
    const moment = lastItem(real.recording.moments);
    const { failure } = await checkState(run, real.recording, { moment, crash: real.crash });
    if (failure !== undefined) return { result: 'refuted' };
  }
  return { result: 'unknown', because: `${attempts.length} runs on ${fileSystem} did not reach the same state` };
}

function unlessMounted(error: unknown): Confirmation {
  if (error instanceof NoFileSystem) return { result: 'untried', because: error.message };
  throw error;
}
