/**
 * Worker threads that run tasks, or none at all: with no workers the tasks are done here, which starts sooner and can be
 * stepped through.
 */
import { availableParallelism } from 'node:os';
import type { Worker } from 'node:worker_threads';
import type { Registry } from '../../run/registry.ts';
import { perform } from './perform.ts';
import type { Task, TaskResult } from './task.ts';
import { startThread } from './thread.ts';
import type { WorkerAnswer, WorkerData } from './worker.ts';

export interface Pool {
  /** How many tasks are done at the same time. */
  readonly width: number;
  /**
   * Of one target in the order in which they come.
   *
   * @throws when the pool is closed, or when the worker died of the task.
   */
  run(task: Task): Promise<TaskResult>;
  /** Stops at once, whatever is under way. Idempotent. */
  close(): Promise<void>;
}

export const defaultWorkers = (): number => availableParallelism();

export interface PoolOptions {
  /** 0: no threads. */
  readonly workers: number;
  /** Address of the module that workers import. */
  readonly registryUrl: string;
  /** The same, for tasks that are done here. */
  readonly registry: Registry;
}

export const createPool = (options: PoolOptions): Pool =>
  options.workers === 0 ? createInline(options.registry) : createThreads(options);

interface Errand {
  readonly task: Task;
  readonly resolve: (result: TaskResult) => void;
  readonly reject: (error: Error) => void;
}

function createThreads({ workers, registryUrl }: PoolOptions): Pool {
  const queue: Errand[] = [];
  const idle: Worker[] = [];
  const busy = new Map<Worker, Errand>();
  const all = new Set<Worker>();
  /** Whose code each has run last. */
  const targets = new Map<Worker, string>();
  let closed = false;
  let isAssigning = false;

  const addWorker = (): void => {
    const worker = startWorker({ registry: registryUrl });
    all.add(worker);
    worker.on('message', (answer: WorkerAnswer) => {
      const errand = busy.get(worker);
      busy.delete(worker);
      idle.push(worker);
      if ('result' in answer) errand?.resolve(answer.result);
      else errand?.reject(new Error(answer.error));
      assignSoon();
    });
    // A worker dies of what nobody caught; its errand fails, and another takes its place.
    worker.on('error', (error) => lose(worker, error instanceof Error ? error : new Error(String(error))));
    worker.on('exit', () => lose(worker, new Error('the worker thread ended')));
    idle.push(worker);
  };
  const lose = (worker: Worker, error: Error): void => {
    if (!all.delete(worker)) return;
    targets.delete(worker);
    if (idle.includes(worker)) idle.splice(idle.indexOf(worker), 1);
    busy.get(worker)?.reject(error);
    busy.delete(worker);
    assignSoon();
  };
  /** When whoever was told of a result has said what comes next, since that is of the same target. */
  const assignSoon = (): void => {
    if (isAssigning) return;
    isAssigning = true;
    setImmediate(() => {
      isAssigning = false;
      assign();
    });
  };
  /**
   * Each thread compiles what it runs anew, and in a short suite that costs as much as the runs. So it stays with a target as long
   * as there is anything to do for it.
   */
  const errandFor = (worker: Worker): Errand => {
    const own = queue.findIndex(({ task }) => task.target === targets.get(worker));
    const others = new Set(targets.values());
    const place = own >= 0 ? own : queue.findIndex(({ task }) => !others.has(task.target));
    const [errand] = queue.splice(Math.max(0, place), 1);
    return errand as Errand;
  };
  const assign = (): void => {
    while (queue.length > 0 && !closed) {
      if (idle.length === 0 && all.size < workers) addWorker();
      const worker = idle.pop();
      if (worker === undefined) return;
      const errand = errandFor(worker);
      targets.set(worker, errand.task.target);
      busy.set(worker, errand);
      worker.postMessage(errand.task);
    }
  };

  return {
    width: workers,
    run: (task) =>
      new Promise((resolve, reject) => {
        if (closed) {
          reject(new Error('the pool is closed'));
          return;
        }
        queue.push({ task, resolve, reject });
        assignSoon();
      }),
    async close() {
      closed = true;
      for (const { reject } of queue.splice(0)) reject(new Error('the pool is closed'));
      await Promise.all([...all].map((worker) => worker.terminate()));
    },
  };
}

/** In megabytes. A run is many small objects that die young: with room for them, a simulated second costs a third less. */
const resourceLimits = { maxYoungGenerationSizeMb: 128 };

function startWorker(workerData: WorkerData): Worker {
  const file = import.meta.url.endsWith('.js') ? './worker.js' : './worker.ts';
  return startThread(new URL(file, import.meta.url), workerData, resourceLimits);
}

function createInline(registry: Registry): Pool {
  let closed = false;
  return {
    width: 1,
    run: (task) => (closed ? Promise.reject(new Error('the pool is closed')) : perform(task, registry)),
    async close() {
      closed = true;
    },
  };
}
