// The worker pool of one check. Workers start on demand, receive partitions in ordered batches, and stop when the check
// ends. Once a partition is invalid, only earlier partitions still matter.
import type { Result } from '../types.ts';
import type { Answer, Limits, Task } from './protocol.ts';
import type { WorkerHandle } from './spawn.ts';

type Job = Task['jobs'][number];

interface Pool {
  /** Returns the results in job order, up to the first invalid one. */
  round(jobs: readonly Job[]): Promise<readonly Result<unknown>[]>;
  end(): void;
}

/** More batches balance the load better. Fewer have less overhead. */
const BATCHES_PER_WORKER = 8;

export function makePool(spawn: () => WorkerHandle, size: number, model: Task['model'], limits: Limits): Pool {
  const workers: PoolWorker[] = [];
  return {
    end: () => workers.forEach(({ handle }) => void handle.end()),
    async round(jobs) {
      const batches = toBatches(jobs, size * BATCHES_PER_WORKER);
      const answers: (readonly Result<unknown>[])[] = [];
      let next = 0;
      let wanted = batches.length; // batches from this index on follow an invalid one
      const drain = async (worker: PoolWorker): Promise<void> => {
        while (next < wanted) {
          const batch = next++;
          const answer = await worker.ask({ model, jobs: batches[batch] as readonly Job[], limits });
          if ('error' in answer) throw new Error(`a worker could not check its partitions: ${answer.error}`);
          const { results } = answer;
          answers[batch] = results;
          if (results.at(-1)?.verdict === 'invalid') wanted = Math.min(wanted, batch + 1);
        }
      };
      while (workers.length < Math.min(size, batches.length)) workers.push(wrapWorker(spawn()));
      await Promise.all(workers.map(drain));
      return answers.slice(0, wanted).flat();
    },
  };
}

interface PoolWorker {
  readonly handle: WorkerHandle;
  ask(task: Task): Promise<Answer>;
}

function wrapWorker(handle: WorkerHandle): PoolWorker {
  let waiting: { resolve(answer: Answer): void; reject(error: Error): void } | undefined;
  let failure: Error | undefined;
  handle.onAnswer((answer) => waiting?.resolve(answer));
  handle.onFailure((error) => {
    failure ??= new Error(`a worker failed: ${error.message}`, { cause: error });
    waiting?.reject(failure);
  });
  return {
    handle,
    ask: (task) =>
      new Promise((resolve, reject) => {
        if (failure) reject(failure);
        waiting = { resolve, reject };
        try {
          handle.post(task);
        } catch (error) {
          const reason = error instanceof Error ? error.message : String(error);
          reject(new Error(`the operations could not be sent to a worker: ${reason}`, { cause: error }));
        }
      }),
  };
}

/** Splits the jobs into consecutive batches with about the same number of operations. */
function toBatches(jobs: readonly Job[], limit: number): readonly (readonly Job[])[] {
  const size = jobs.reduce((sum, job) => sum + job.operations.length, 0) / limit;
  const batches: Job[][] = [];
  let filled = Number.POSITIVE_INFINITY;
  for (const job of jobs) {
    if (filled >= size) {
      batches.push([]);
      filled = 0;
    }
    batches.at(-1)?.push(job);
    filled += job.operations.length;
  }
  return batches;
}
