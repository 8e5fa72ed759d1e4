/** The entry point of a worker thread: imports the registry and performs one task at a time. */

import { parentPort, workerData } from 'node:worker_threads';
import { messageWithHint } from '#harness/core/util/errors';
import { isOfSearch, type Task, type TaskResult } from '#harness/loop/workers/task';
import { type Activity, shareActivity } from '#harness/worlds/sim/activity';
import type { Registry } from '#targets/catalogue/find-test';
import { perform } from '#targets/catalogue/perform';
import type { CatalogueResult, CatalogueTask } from '#targets/catalogue/tasks';
import { hasTooManyModules } from '../../fresh-modules.ts';

export interface WorkerData {
  /** The URL of a module that exports `targets`, `workloads` and `nemeses`. */
  readonly registry: string;
  /** Shared with the pool's watchdog. */
  readonly activity: Activity;
}

type WorkerAnswer = { readonly result: TaskResult | CatalogueResult } | { readonly error: string };

/** A worker that `isSpent` has memory that only its end frees. */
export type WorkerMessage = (WorkerAnswer & { readonly isSpent: boolean }) | { readonly progress: string };

const { registry, activity } = workerData as WorkerData;
shareActivity(activity);
// Not awaited, because the listener must be registered before the first task arrives.
const loading = import(registry) as Promise<Registry>;

const send = (message: WorkerMessage): void => parentPort?.postMessage(message);

const interruption = new AbortController();

parentPort?.on('message', (task: Task | CatalogueTask | 'interrupt') => {
  if (task === 'interrupt') return interruption.abort();
  const signal = isOfSearch(task) ? interruption.signal : undefined;
  loading
    .then((loaded) => perform(task, loaded, (progress) => send({ progress }), signal))
    .then(
      (result): WorkerAnswer => ({ result }),
      (error: unknown): WorkerAnswer => ({ error: messageWithHint(error) }),
    )
    .then((answer) => send({ ...answer, isSpent: hasTooManyModules() }));
});
