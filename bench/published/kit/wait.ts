import { setTimeout as sleep } from 'node:timers/promises';

/** Asks 50 times, for a change that may take longer than the 5 s of a call's `poll`. */
export async function waitFor(what: string, pauseMs: number, isDone: () => Promise<boolean>): Promise<void> {
  for (let turn = 0; turn < 50; turn++) {
    if (await isDone()) return;
    await sleep(pauseMs);
  }
  throw new Error(`Waited in vain for ${what}.`);
}
