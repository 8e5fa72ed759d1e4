/** So many calls at a time, and a few that wait for their turn. */
import type { Timers } from '../../../harness/core/model/node.ts';

export interface PoolOptions {
  readonly size: number;
  readonly queue: number;
  /** Milliseconds; who waits longer is turned away. */
  readonly waitMs: number;
}

export interface Pool {
  /** Runs `go` when a permit is free, or `refuse`: at once where the queue is full, or after the wait. */
  acquire(go: () => void, refuse: () => void): void;
  /** Gives back a permit, once for each `go`. */
  release(): void;
  inUse(): number;
  waiting(): number;
}

export function createPool(name: string, timers: Timers, { size, queue, waitMs }: PoolOptions): Pool {
  const line = new Map<string, () => void>();
  let inUse = 0;
  let waits = 0;
  return {
    acquire(go, refuse) {
      if (inUse < size) {
        inUse++;
        go();
      } else if (line.size < queue) {
        const turn = `${name} wait ${waits++}`;
        line.set(turn, go);
        timers.set(turn, waitMs * 1e6, () => {
          line.delete(turn);
          refuse();
        });
      } else refuse();
    },
    release() {
      const [next] = line;
      if (next === undefined) {
        inUse--;
        return;
      }
      // The permit passes on.
      const [turn, go] = next;
      line.delete(turn);
      timers.cancel(turn);
      go();
    },
    inUse: () => inUse,
    waiting: () => line.size,
  };
}
