/** A pool of worker threads. With zero workers, tasks run on the main thread, which starts faster and is easier to debug. */

import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import type { Worker } from 'node:worker_threads';
import {
  type Pool as BasePool,
  isOfSearch,
  type ProgressListener,
  type Task,
  type TaskResult,
} from '#harness/loop/workers/task';
import { startThread } from '#harness/loop/workers/thread';
import { heartbeatMs } from '#harness/run/heartbeat';
import { createActivity } from '#harness/worlds/sim/activity';
import type { Registry } from '#targets/catalogue/find-test';
import { perform } from '#targets/catalogue/perform';
import type { CatalogueResult, CatalogueTask, Pool } from '#targets/catalogue/tasks';
import { watchActivity } from './watchdog.ts';
import type { WorkerData, WorkerMessage } from './worker.ts';

export type WorkerPool = Pool & {
  /** Stops all workers immediately. Idempotent. */
  close(): Promise<void>;
  /** The same, but the running trials of a search first get a moment to return what they have. */
  interrupt(): Promise<void>;
};

type AnyTask = Task | CatalogueTask;
type AnyResult = TaskResult | CatalogueResult;

/** It does not know which task has which result. */
type AnyPool = BasePool<AnyTask, AnyResult> & Pick<WorkerPool, 'close' | 'interrupt'>;

export const defaultWorkers = (): number => availableParallelism();

export interface PoolOptions {
  /** 0 runs tasks on the main thread. */
  readonly workers: number;
  /** The URL of the registry module that workers import. */
  readonly registryUrl: string;
  /** The same registry, for tasks on the main thread. */
  readonly registry: Registry;
}

export const createPool = (options: PoolOptions): WorkerPool =>
  (options.workers === 0 ? createInline(options.registry) : createThreads(options)) as WorkerPool;

interface PendingTask {
  readonly task: AnyTask;
  readonly progress: ProgressListener | undefined;
  /** Its latest progress. */
  doing?: string;
  readonly resolve: (result: AnyResult) => void;
  readonly reject: (error: Error) => void;
}

function createThreads({ workers, registryUrl }: PoolOptions): AnyPool {
  const queue: PendingTask[] = [];
  const idle: Worker[] = [];
  const busy = new Map<Worker, PendingTask>();
  const all = new Set<Worker>();
  /** The target that each worker ran last. */
  const targets = new Map<Worker, string>();
  let closed = false;
  let isAssigning = false;
  // A worker sends nothing while it checks a long history.
  const heartbeat = setInterval(() => {
    for (const { progress, doing } of busy.values()) if (doing !== undefined) progress?.(doing);
  }, heartbeatMs).unref();

  const addWorker = (): void => {
    const activity = createActivity();
    const worker = startWorker({ registry: registryUrl, activity });
    all.add(worker);
    const endWatch = watchActivity(activity, (event) => {
      const pending = busy.get(worker);
      if (pending?.task.kind === 'trial' && pending.task.stuck === undefined) pending.resolve({ kind: 'stuck', event });
      endWorker(worker, new Error(`${event.because} Look for an endless loop, or one that waits for another process.`));
    });
    worker.on('exit', endWatch);
    worker.on('message', (message: WorkerMessage) => {
      const pending = busy.get(worker);
      if ('progress' in message) {
        if (pending !== undefined) pending.doing = message.progress;
        pending?.progress?.(message.progress);
        return;
      }
      busy.delete(worker);
      idle.push(worker);
      if ('result' in message) pending?.resolve(message.result);
      else pending?.reject(new Error(message.error));
      if (message.isSpent) endWorker(worker, new Error('the worker thread was replaced'));
      assignSoon();
    });
    // An uncaught error kills the worker. Its task fails, and a new worker replaces it.
    worker.on('error', (error) => removeWorker(worker, error instanceof Error ? error : new Error(String(error))));
    worker.on('exit', () => removeWorker(worker, new Error('the worker thread ended')));
    idle.push(worker);
  };
  const removeWorker = (worker: Worker, error: Error): void => {
    if (!all.delete(worker)) return;
    targets.delete(worker);
    if (idle.includes(worker)) idle.splice(idle.indexOf(worker), 1);
    busy.get(worker)?.reject(error);
    busy.delete(worker);
    assignSoon();
  };
  const endWorker = (worker: Worker, error: Error): void => {
    removeWorker(worker, error);
    void worker.terminate();
  };
  /** Deferred, so that the receiver of a result can first queue its next task, which is for the same target. */
  const assignSoon = (): void => {
    if (isAssigning) return;
    isAssigning = true;
    setImmediate(() => {
      isAssigning = false;
      assign();
    });
  };
  /**
   * Each thread compiles a target's code separately, which in a short suite costs as much as the runs. So a worker stays with
   * its target while that target has tasks.
   */
  const nextTaskFor = (worker: Worker): PendingTask => {
    const own = queue.findIndex(({ task }) => task.target === targets.get(worker));
    const others = new Set(targets.values());
    const index = own >= 0 ? own : queue.findIndex(({ task }) => !others.has(task.target));
    const [pending] = queue.splice(Math.max(0, index), 1);
    return pending as PendingTask;
  };
  const assign = (): void => {
    while (queue.length > 0 && !closed) {
      if (idle.length === 0 && all.size < workers) addWorker();
      const worker = idle.pop();
      if (worker === undefined) return;
      const pending = nextTaskFor(worker);
      targets.set(worker, pending.task.target);
      busy.set(worker, pending);
      worker.postMessage(pending.task);
    }
  };

  const close = async (): Promise<void> => {
    closed = true;
    clearInterval(heartbeat);
    for (const { reject } of queue.splice(0)) reject(new Error('the pool is closed'));
    await Promise.all([...all].map((worker) => worker.terminate()));
  };

  return {
    width: workers,
    run: (task, progress) =>
      new Promise((resolve, reject) => {
        if (closed) {
          reject(new Error('the pool is closed'));
          return;
        }
        queue.push({ task, progress, resolve, reject });
        assignSoon();
      }),
    close,
    async interrupt() {
      closed = true;
      await interruptTrials(busy);
      await close();
    },
  };
}

/** A trial has to check its history before it returns. */
const interruptionMs = 10_000;

async function interruptTrials(busy: ReadonlyMap<Worker, PendingTask>): Promise<void> {
  const workers = [...busy].flatMap(([worker, { task }]) => (isOfSearch(task) ? worker : []));
  const signal = AbortSignal.timeout(interruptionMs);
  await Promise.allSettled(
    workers.map(async (worker) => {
      worker.postMessage('interrupt');
      while (busy.has(worker)) await once(worker, 'message', { signal });
    }),
  );
}

/** A run allocates many short-lived objects. A large young generation makes simulation a third faster. */
const resourceLimits = { maxYoungGenerationSizeMb: 128 };

function startWorker(workerData: WorkerData): Worker {
  const file = import.meta.url.endsWith('.js') ? './worker.js' : './worker.ts';
  return startThread(new URL(file, import.meta.url), workerData, resourceLimits);
}

function createInline(registry: Registry): AnyPool {
  const closing = new AbortController();
  const close = async (): Promise<void> => closing.abort(new Error('the pool is closed'));
  return {
    width: 1,
    async run(task, progress) {
      closing.signal.throwIfAborted();
      const result = await perform(task, registry, progress, closing.signal);
      // What was cut short is no result, as if its worker had been stopped.
      if (!isOfSearch(task)) closing.signal.throwIfAborted();
      return result;
    },
    close,
    interrupt: close,
  };
}
