/** The entry point of a worker thread: imports the registry and performs one task at a time. */
import { parentPort, workerData } from 'node:worker_threads';
import { messageWithHint } from '../../core/util/errors.ts';
import type { Registry } from '../../run/registry.ts';
import { type Activity, shareActivity } from '../../worlds/sim/activity.ts';
import { perform } from './perform.ts';
import type { Task, TaskResult } from './task.ts';

export interface WorkerData {
  /** The URL of a module that exports `targets`, `workloads` and `nemeses`. */
  readonly registry: string;
  /** Shared with the pool's watchdog. */
  readonly activity: Activity;
}

type WorkerAnswer = { readonly result: TaskResult } | { readonly error: string };

export type WorkerMessage = WorkerAnswer | { readonly progress: string };

const { registry, activity } = workerData as WorkerData;
shareActivity(activity);
// Not awaited, because the listener must be registered before the first task arrives.
const loading = import(registry) as Promise<Registry>;

const send = (message: WorkerMessage): void => parentPort?.postMessage(message);

parentPort?.on('message', (task: Task) => {
  loading
    .then((loaded) => perform(task, loaded, (progress) => send({ progress })))
    .then(
      (result): WorkerAnswer => ({ result }),
      (error: unknown): WorkerAnswer => ({ error: messageWithHint(error) }),
    )
    .then(send);
});
