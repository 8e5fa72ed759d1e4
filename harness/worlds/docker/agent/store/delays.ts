/**
 * Gives each file operation a duration. It is held before it takes effect, until the other threads have done all that they can do
 * without it. So whatever does not wait for an operation, such as an answer, comes before it in the trace.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isGone, stateOf } from '../processes.ts';
import type { FileCall } from '../tracer/tracer.ts';

/** As on a hard disk. It lets a short timer of another thread fire. */
const minSyncMs = 20;
const maxDelayMs = 100;

export class Delays {
  readonly #launcher: number;
  readonly #held = new Set<number>();
  /** The threads that have outlasted a delay, as a compiler's may. They are not waited for until they have slept. */
  readonly #longRunning = new Set<number>();

  /** @param launcher the one traced process that is no part of the store */
  constructor(launcher: number) {
    this.#launcher = launcher;
  }

  /** Resolves when the call may take effect. */
  async hold(call: FileCall): Promise<void> {
    const others = await this.#threadsBeside(call);
    if (others.length === 0) return;
    const deadline = performance.now() + maxDelayMs;
    this.#held.add(call.thread);
    if (isSync(call) || call.isSynced) await sleep(minSyncMs);
    let busy = this.#busyAmong(others);
    // One thread may have woken another during the first look.
    if (busy.length === 0) busy = this.#busyAmong(await this.#threadsBeside(call));
    while (busy.length > 0 && performance.now() < deadline) {
      await sleep(1);
      busy = this.#busyAmong(await this.#threadsBeside(call));
    }
    for (const thread of busy) this.#longRunning.add(thread);
    this.#held.delete(call.thread);
  }

  async #threadsBeside(call: FileCall): Promise<number[]> {
    const threads = await call.listThreads();
    return threads.filter((thread) => thread !== call.thread && thread !== this.#launcher);
  }

  #busyAmong(threads: readonly number[]): number[] {
    const busy: number[] = [];
    for (const thread of threads) {
      const state = stateOf(thread);
      if (state === 'S' || isGone(state) || this.#held.has(thread)) this.#longRunning.delete(thread);
      else if (!this.#longRunning.has(thread)) busy.push(thread);
    }
    return busy;
  }
}

export const isSync = ({ kind }: FileCall): boolean => kind === 'sync' || kind === 'sync-all';
