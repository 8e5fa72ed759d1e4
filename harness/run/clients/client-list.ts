/**
 * The threads that run operations: the scenario's own, plus any that a load fault or an open-loop load adds.
 *
 * As in Jepsen, a process is retired after an `info`, because its operation may still be running. The thread continues
 * with a new client as process + concurrency, or the next such number that no other thread has taken.
 */

import type { Client } from '../../core/model/target.ts';
import type { Invocation, NodeId } from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';

export interface Thread {
  process: number;
  client: Client | undefined;
  /** The node that the client is bound to. */
  node: NodeId | undefined;
  /** The operation in flight, or else the last one. */
  invocation: Invocation | undefined;
  /** Counts operations, to recognize one that completes after it was abandoned. */
  turn: number;
  busy: boolean;
  /** False once the thread is dismissed. It then takes no new operations, and its client is closed when it is free. */
  active: boolean;
}

export interface ClientList {
  /** The free threads in ascending order. The array is never mutated, so a generator may keep it. */
  free(): readonly number[];
  /** The number of busy threads. */
  busy(): number;
  /** One more than the highest thread that is active or busy. */
  width(): number;
  /** The number of threads that have not been dismissed. */
  active(): number;
  /** Marks the thread as busy. */
  take(number: number): Thread;
  /** Frees the thread. If `retires` is set, it continues as a new process. */
  release(number: number, retires: boolean): void;
  /** Makes a thread continue as a new process, with a new client. */
  retire(thread: Thread): void;
  /** Adds a thread if there are fewer than `max`. Default: the limit set by `allow`. */
  add(max?: number): boolean;
  /** Sets the limit, at least the scenario's concurrency, and dismisses threads above it. Returns how many, and how many are busy. */
  allow(max: number): { readonly dismissed: number; readonly busy: number };
  /** Frees all busy threads, each as a new process. Returns the operations that they leave open, by thread. */
  abandon(): ReadonlyMap<number, Invocation>;
  /** A process number that no thread will use. */
  newProcess(): number;
  closeAll(): void;
}

export function createClientList(concurrency: number): ClientList {
  const threads: Thread[] = [];
  for (let process = 0; process < concurrency; process++) threads.push(fresh(process));
  /** The next unused process number for each remainder modulo `concurrency`. */
  const nextOf = threads.map(({ process }) => process + concurrency);
  let free: readonly number[] = threads.map(({ process }) => process);
  let busy = 0;
  let active = concurrency;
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
    width = Math.max(concurrency, threads.findLastIndex((other) => other.active || other.busy) + 1);
  };
  const dismiss = (number: number, thread: Thread): void => {
    thread.active = false;
    active--;
    free = free.filter((other) => other !== number);
    if (!thread.busy) leave(thread);
  };

  return {
    free: () => free,
    busy: () => busy,
    width: () => width,
    active: () => active,
    take(number) {
      const thread = threads[number];
      assert(
        thread !== undefined && !thread.busy && thread.active,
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
      if (thread.active) free = withThread(free, number);
      else leave(thread);
    },
    retire,
    add(max = allowed) {
      if (active >= max) return false;
      // Thread numbers are never reused, because a generator may still hold state for a dismissed thread.
      const number = threads.push(fresh(nextProcess(threads.length % concurrency))) - 1;
      active++;
      width = threads.length;
      free = [...free, number];
      return true;
    },
    allow(max) {
      allowed = Math.max(max, concurrency);
      const gone: Thread[] = [];
      for (let number = threads.length - 1; active > allowed; number--) {
        const thread = threads[number] as Thread;
        if (!thread.active) continue;
        dismiss(number, thread);
        gone.push(thread);
      }
      return { dismissed: gone.length, busy: gone.filter((thread) => thread.busy).length };
    },
    abandon() {
      const open = new Map<number, Invocation>();
      for (const [number, thread] of threads.entries()) {
        if (!thread.busy) continue;
        if (thread.invocation !== undefined) open.set(number, thread.invocation);
        thread.turn++;
        thread.busy = false;
        retire(thread);
      }
      busy = 0;
      free = threads.flatMap((thread, number) => (thread.active ? [number] : []));
      return open;
    },
    newProcess: () => nextProcess(nextOf.indexOf(Math.min(...nextOf))),
    closeAll() {
      for (const { client } of threads) client?.close();
    },
  };
}

const fresh = (process: number): Thread => ({
  process,
  client: undefined,
  node: undefined,
  invocation: undefined,
  turn: 0,
  busy: false,
  active: true,
});

function withThread(free: readonly number[], number: number): number[] {
  const index = free.findIndex((other) => other > number);
  return index < 0 ? [...free, number] : free.toSpliced(index, 0, number);
}
