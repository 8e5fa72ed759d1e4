/**
 * Work that takes time: so many workers, and a queue before them. Handlers take no time in the simulator, and a container's
 * node is far faster than the service that it stands for; overload, hot keys and retry storms come from a capacity like this.
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';

export interface ServiceOptions {
  readonly workers: number;
  /** How many may wait; without it the queue has no end. */
  readonly queue?: number;
}

export interface Service {
  /**
   * Does `done` when a worker has spent `cost` on it. False where the queue is full: nothing will be done. A request that is
   * `stale` when its turn comes (its caller has given up) costs nothing and is dropped.
   */
  submit(cost: Nanos, done: () => void, stale?: () => boolean): boolean;
  waiting(): number;
  busy(): number;
}

interface Work {
  readonly cost: Nanos;
  readonly done: () => void;
  readonly stale: (() => boolean) | undefined;
}

export function createService(
  { timers }: Pick<Environment, 'timers'>,
  { workers, queue = Number.POSITIVE_INFINITY }: ServiceOptions,
): Service {
  const idle = Array.from({ length: workers }, (_, worker) => worker);
  // An index in place of `shift`: queues grow to thousands in an overload.
  let line: Work[] = [];
  let head = 0;

  const next = (): Work | undefined => {
    while (head < line.length) {
      const work = line[head++] as Work;
      if (work.stale?.() !== true) return work;
    }
    line = [];
    head = 0;
    return undefined;
  };
  const start = (worker: number): void => {
    const work = next();
    if (work === undefined) {
      idle.push(worker);
      return;
    }
    timers.set(`worker ${worker}`, work.cost, () => {
      work.done();
      start(worker);
    });
  };

  return {
    submit(cost, done, stale) {
      if (idle.length === 0 && line.length - head >= queue) return false;
      line.push({ cost, done, stale });
      const worker = idle.pop();
      if (worker !== undefined) start(worker);
      return true;
    },
    waiting: () => line.length - head,
    busy: () => workers - idle.length,
  };
}
