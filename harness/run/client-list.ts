/**
 * Who carries operations: the threads of a scenario, those that a load fault adds for a while, and those that an open loop needs.
 *
 * A thread outlives its process. After an `info` nobody knows whether the operation is still at work, so
 * the process may not be used again: the thread goes on as process + concurrency, or the next such number that a added
 * thread has not taken, with a client of its own (as in Jepsen).
 */

import type { Client } from '../core/model/target.ts';
import { assert } from '../core/util/errors.ts';

export interface Thread {
  process: number;
  client: Client | undefined;
  /** Counts operations, so that one which comes back after it was abandoned is recognised. */
  turn: number;
  busy: boolean;
  /** False when its time is over: it takes nothing new, and its client goes when it is free. */
  employed: boolean;
}

export interface ClientList {
  /** Ascending, and never changed in place: a generator may keep what it was shown. */
  free(): readonly number[];
  /** How many carry something. */
  busy(): number;
  /** One more than the highest thread that is employed or busy. */
  width(): number;
  employed(): number;
  /** The thread is busy from now on. */
  take(number: number): Thread;
  /** It is free again; as a new process, if the old one may still be at work. */
  release(number: number, retires: boolean): void;
  /** One thread more, where there are fewer than `most`, which is what is allowed where nothing is said. */
  add(most?: number): boolean;
  /** There may be so many, and never fewer than the scenario's. Those beyond are dismissed: how many, and how many of them are busy. */
  allow(most: number): { readonly dismissed: number; readonly busy: number };
  /** Frees the busy, each as a new process. */
  abandon(): void;
  closeAll(): void;
}

export function createClientList(concurrency: number): ClientList {
  const threads: Thread[] = [];
  for (let process = 0; process < concurrency; process++) threads.push(fresh(process));
  /** For each of the first processes, the next number of its row that nobody has had. */
  const nextOf = threads.map(({ process }) => process + concurrency);
  let free: readonly number[] = threads.map(({ process }) => process);
  let busy = 0;
  let employed = concurrency;
  let allowed = concurrency;
  let width = concurrency;

  const nextProcess = (row: number): number => {
    const process = nextOf[row] as number;
    nextOf[row] = process + concurrency;
    return process;
  };
  const dropClient = (thread: Thread): void => {
    thread.client?.close();
    thread.client = undefined;
  };
  const retire = (thread: Thread): void => {
    dropClient(thread);
    thread.process = nextProcess(thread.process % concurrency);
  };
  const leave = (thread: Thread): void => {
    dropClient(thread);
    width = Math.max(concurrency, threads.findLastIndex((one) => one.employed || one.busy) + 1);
  };
  const dismiss = (number: number, thread: Thread): void => {
    thread.employed = false;
    employed--;
    free = free.filter((other) => other !== number);
    if (!thread.busy) leave(thread);
  };

  return {
    free: () => free,
    busy: () => busy,
    width: () => width,
    employed: () => employed,
    take(number) {
      const thread = threads[number];
      assert(
        thread !== undefined && !thread.busy && thread.employed,
        () => `a generator chose thread ${number}, which is not free`,
      );
      thread.turn++;
      thread.busy = true;
      busy++;
      free = free.filter((other) => other !== number);
      return thread;
    },
    release(number, retires) {
      const thread = threads[number] as Thread;
      thread.busy = false;
      busy--;
      if (retires) retire(thread);
      if (thread.employed) free = withThread(free, number);
      else leave(thread);
    },
    add(most = allowed) {
      if (employed >= most) return false;
      // A number that no thread has had: a generator may remember what a former one was about.
      const number = threads.push(fresh(nextProcess(threads.length % concurrency))) - 1;
      employed++;
      width = threads.length;
      free = [...free, number];
      return true;
    },
    allow(most) {
      allowed = Math.max(most, concurrency);
      const gone: Thread[] = [];
      for (let number = threads.length - 1; employed > allowed; number--) {
        const thread = threads[number] as Thread;
        if (!thread.employed) continue;
        dismiss(number, thread);
        gone.push(thread);
      }
      return { dismissed: gone.length, busy: gone.filter((thread) => thread.busy).length };
    },
    abandon() {
      for (const thread of threads) {
        if (!thread.busy) continue;
        thread.turn++;
        thread.busy = false;
        retire(thread);
      }
      busy = 0;
      free = threads.flatMap((thread, number) => (thread.employed ? [number] : []));
    },
    closeAll() {
      for (const { client } of threads) client?.close();
    },
  };
}

const fresh = (process: number): Thread => ({ process, client: undefined, turn: 0, busy: false, employed: true });

function withThread(free: readonly number[], number: number): number[] {
  const place = free.findIndex((other) => other > number);
  return place < 0 ? [...free, number] : free.toSpliced(place, 0, number);
}
