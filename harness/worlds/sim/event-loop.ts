/**
 * The simulator's main loop. Events run synchronously, one after another. If the harness, a client or a library has
 * used a promise, the loop drains the microtask queue before time advances. An `await` therefore takes no virtual
 * time, however many microtasks it needs.
 */
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { microtasksUsed, timeHeldBy } from './microtasks.ts';
import type { Scheduler } from './scheduler.ts';

export interface EventLoop {
  run(finished: () => boolean): Promise<void>;
  /** Signals that code outside the nodes has run. It may have finished the run or resolved a promise. */
  acted(): void;
  events(): number;
  close(): void;
}

/** Thrown when a run exceeds `SimOptions.mostEvents`. */
export class TooManyEvents extends Error {}

// Captured before a guard or a fake timer can replace them.
const {
  process: { nextTick: tick },
  setImmediate: macrotask,
} = globalThis;

const settled = Promise.resolve();

/** Runs `next` once the microtask queue is empty, which is when a tick queued from a microtask runs. */
const afterMicrotasks = (next: () => void): void => {
  settled.then(() => tick(next));
};

/** How often to yield to the real event loop, so that signal handlers and file writers can run. */
const batchesPerYield = 1024;

export function createEventLoop(scheduler: Scheduler, maxEvents: number): EventLoop {
  let events = 0;
  let batches = 0;
  let closed = false;
  let acted = false;
  return {
    run: (finished) =>
      new Promise((resolve, reject) => {
        /** Always called with an empty microtask queue. */
        const resume = (): void => {
          const work = timeHeldBy();
          if (work !== undefined) {
            void work.then(() => macrotask(resume));
            return;
          }
          try {
            while (!closed && !finished()) {
              const before = microtasksUsed();
              acted = false;
              // A library inside a node may use promises, whose continuations belong to the current time.
              while (!acted && microtasksUsed() === before) {
                if (!scheduler.step()) throw stuck(scheduler);
                if (++events > maxEvents) throw new TooManyEvents(`the run exceeded ${formatCount(maxEvents)} events`);
              }
              if (++batches % batchesPerYield === 0) {
                macrotask(resume);
                return;
              }
              if (microtasksUsed() !== before) {
                afterMicrotasks(resume);
                return;
              }
            }
            resolve();
          } catch (error) {
            reject(error);
          }
        };
        // The caller may have pending microtasks.
        macrotask(resume);
      }),
    acted() {
      acted = true;
    },
    events: () => events,
    close() {
      closed = true;
      acted = true;
    },
  };
}

const stuck = ({ now }: Scheduler): Error =>
  new Error(`the simulation is stuck at ${formatDuration(now)}: the run has not finished, but nothing is scheduled`);
