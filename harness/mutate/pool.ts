/**
 * Worker threads for mutants. One that is stuck in a mutant is ended and another takes its place: no switch gets a thread out of a loop
 * that runs for ever.
 */
import type { Worker } from 'node:worker_threads';
import { startThread } from '../suite/workers/thread.ts';
import type { Answers, MutantTask, MutantWorkerData, Told } from './worker.ts';

export interface MutantPool {
  /** Rejects where the thread ended, of a `Stuck` where it had to be ended. */
  ask<K extends MutantTask['kind']>(task: Extract<MutantTask, { readonly kind: K }>): Promise<Answers[K]>;
  close(): Promise<void>;
}

export class Stuck extends Error {}

/** So much of the processor's time one run may take, in milliseconds; usual are some ten. */
const mostForOneRun = 20_000;
/**
 * A mutant may collect things for ever: then the thread ends before the machine has no memory left. The young generation is small, since
 * a large one overshoots the limit by so much that V8 ends the whole process.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 24, maxOldGenerationSizeMb: 1024 };
/** Each evaluates the target's code anew, and what was evaluated stays in memory. */
const mostTasks = 400;

interface Member {
  readonly worker: Worker;
  tasks: number;
  /** Ends the task that it has. */
  settle?: ((told: Told | Error) => void) | undefined;
  /** Of this process, in microseconds, since it was last heard. */
  heardAt: number;
}

export function createMutantPool(workers: number, data: MutantWorkerData): MutantPool {
  const idle: Member[] = [];
  const busy = new Set<Member>();
  const waiting: { task: MutantTask; resolve: (answer: never) => void; reject: (error: Error) => void }[] = [];
  let closed = false;

  const used = (): number => {
    const { user, system } = process.cpuUsage();
    return user + system;
  };
  const startOne = (): Member => {
    const file = import.meta.url.endsWith('.js') ? './worker.js' : './worker.ts';
    const worker = startThread(new URL(file, import.meta.url), data, resourceLimits);
    const member: Member = { worker, tasks: 0, heardAt: used() };
    worker.on('message', (told: Told) => {
      member.heardAt = used();
      if (!('ran' in told)) member.settle?.(told);
    });
    worker.on('error', (error: Error & { code?: string }) => {
      const isFull = error.code === 'ERR_WORKER_OUT_OF_MEMORY';
      member.settle?.(isFull ? new Stuck('it used up the memory') : error);
    });
    worker.on('exit', () => member.settle?.(new Error('the worker thread ended')));
    return member;
  };
  const assign = (): void => {
    while (waiting.length > 0 && !closed && busy.size < workers) {
      const member = idle.pop() ?? startOne();
      const { task, resolve, reject } = waiting.shift() as (typeof waiting)[number];
      busy.add(member);
      member.heardAt = used();
      member.settle = (told) => {
        member.settle = undefined;
        busy.delete(member);
        const isLost = told instanceof Error;
        if (isLost || ++member.tasks >= mostTasks) void member.worker.terminate();
        else idle.push(member);
        if (isLost) reject(told);
        else if ('error' in told) reject(new Error(told.error));
        else if ('answer' in told) resolve(told.answer as never);
        assign();
      };
      member.worker.postMessage(task);
    }
  };
  // By the processor's time and not by the clock's: on a busy machine a run takes as long as it takes.
  const watchdog = setInterval(() => {
    const now = used();
    for (const member of [...busy]) {
      if ((now - member.heardAt) / 1000 / busy.size > mostForOneRun) member.settle?.(new Stuck('it goes on for ever'));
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
      for (const member of busy) member.settle?.(new Error('closed'));
      await Promise.all(all.map(({ worker }) => worker.terminate()));
    },
  };
}
