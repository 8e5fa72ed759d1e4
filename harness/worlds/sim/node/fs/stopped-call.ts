/** Lets a crash point stop a call of `node:fs`. Such a call never continues, so an exception takes it back to its runner in `steps.ts`. */
import type { FileCall, FileStop, Machine } from '../../programs/machine.ts';

export class StoppedCall {
  readonly stop: FileStop['stop'];

  constructor({ stop }: FileStop) {
    this.stop = stop;
  }
}

/** What a call has done to the disk at the later moments. */
export interface Effects {
  after(): unknown;
  /** Default: nothing. */
  midway?(): unknown;
}

/** @throws StoppedCall if the call is a crash point */
export function passCrashPoint(machine: Machine, call: FileCall, effects: Effects): void {
  const stop = machine.beforeFileCall(call);
  if (stop === undefined) return;
  try {
    if (stop.moment !== 'before') effects[stop.moment]?.();
  } catch {
    // The program does not live to see the call's error.
  }
  throw new StoppedCall(stop);
}
