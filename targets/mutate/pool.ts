/** A pool of worker threads that run mutants. A thread that a mutant sends into an infinite loop is terminated and replaced. */
import type { Worker } from 'node:worker_threads';
import { startThread } from '../../harness/loop/workers/thread.ts';
import type { Answers, MutantTask, MutantWorkerData, WorkerMessage } from './worker.ts';

export interface MutantPool {
  /** Rejects if the thread exits, and with a `StuckError` if it hangs or runs out of memory. */
  ask<K extends MutantTask['kind']>(task: Extract<MutantTask, { readonly kind: K }>): Promise<Answers[K]>;
  close(): Promise<void>;
}

export class StuckError extends Error {}

/** The CPU time limit for one run. A typical run takes tens of milliseconds. */
const maxRunCpuMs = 20_000;
/**
 * Ends a thread whose mutant leaks, before the machine runs out of memory. The young generation is small because a large
 * one overshoots the limit so far that V8 aborts the whole process.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 24, maxOldGenerationSizeMb: 1024 };
/** A task may evaluate the target's code again, and evaluated modules are never freed. */
const maxTasksPerThread = 400;

interface Thread {
  readonly worker: Worker;
  tasks: number;
  /** Settles the current task. */
  settle?: ((message: WorkerMessage | Error) => void) | undefined;
  /** The process's CPU time at the thread's last message, in microseconds. */
  lastMessageAt: number;
}

export function createMutantPool(workers: number, data: MutantWorkerData): MutantPool {
  const idle: Thread[] = [];
  const busy = new Set<Thread>();
  const waiting: { task: MutantTask; resolve: (answer: never) => void; reject: (error: Error) => void }[] = [];
  let closed = false;

  const cpuTime = (): number => {
    const { user, system } = process.cpuUsage();
    return user + system;
  };
  const spawn = (): Thread => {
    const file = import.meta.url.endsWith('.js') ? './worker.js' : './worker.ts';
    const worker = startThread(new URL(file, import.meta.url), data, resourceLimits);
    const thread: Thread = { worker, tasks: 0, lastMessageAt: cpuTime() };
    worker.on('message', (message: WorkerMessage) => {
      thread.lastMessageAt = cpuTime();
      if (!('ran' in message)) thread.settle?.(message);
    });
    worker.on('error', (error: Error & { code?: string }) => {
      const isOutOfMemory = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      thread.settle?.(isOutOfMemory ? new StuckError('the run ran out of memory') : error);
    });
    worker.on('exit', (code) => {
      // A task that is sent to a dead thread would never be answered.
      if (idle.includes(thread)) idle.splice(idle.indexOf(thread), 1);
      thread.settle?.(new Error(`it exited with code ${code}`));
    });
    return thread;
  };
  const assign = (): void => {
    while (waiting.length > 0 && !closed && busy.size < workers) {
      const thread = idle.pop() ?? spawn();
      const { task, resolve, reject } = waiting.shift() as (typeof waiting)[number];
      busy.add(thread);
      thread.lastMessageAt = cpuTime();
      thread.settle = (message) => {
        thread.settle = undefined;
        busy.delete(thread);
        const hasDied = message instanceof Error;
        if (hasDied || ++thread.tasks >= maxTasksPerThread) void thread.worker.terminate();
        else idle.push(thread);
        if (hasDied) reject(message);
        else if ('error' in message) reject(new Error(message.error));
        else if ('answer' in message) resolve(message.answer as never);
        assign();
      };
      thread.worker.postMessage(task);
    }
  };
  // Measure CPU time instead of wall time, so that a busy machine does not cause timeouts.
  const watchdog = setInterval(() => {
    const now = cpuTime();
    for (const thread of [...busy]) {
      if ((now - thread.lastMessageAt) / 1000 / busy.size > maxRunCpuMs)
        thread.settle?.(new StuckError('the run did not terminate'));
    }
  }, 500);
  watchdog.unref();

  return {
    ask: (task) =>
      new Promise((resolve, reject) => {
        waiting.push({ task, resolve, reject });
        assign();
      }),
    async close() {
      closed = true;
      clearInterval(watchdog);
      for (const { reject } of waiting.splice(0)) reject(new Error('closed'));
      const all = [...idle, ...busy];
      for (const thread of busy) thread.settle?.(new Error('closed'));
      await Promise.all(all.map(({ worker }) => worker.terminate()));
    },
  };
}
