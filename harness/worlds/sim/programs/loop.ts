/**
 * The main loop for unmodified programs. One event runs, then all of its ticks and microtasks, then the next event.
 *
 * `../event-loop.ts` drains only the microtask queue, which is too little for streams: they alternate between ticks and
 * promises. Node empties both queues between two immediates, so this loop queues a batch of immediates and runs one
 * event in each. That needs no system call, and no real I/O callback can run in the middle of a batch.
 */
import timers from 'node:timers';
import { formatCount, formatDuration } from '#harness/core/measure/format';
import type { NodeId } from '#harness/core/model/types';
import { BusyNode } from '#harness/core/util/errors';
import { boundEarly } from '../../common/late-binding.ts';
import { catchErrors, type ErrorCatcher, type Origin } from '../../common/uncaught.ts';
import { noteEventEnd, noteEventStart } from '../activity.ts';
import { TooManyEvents } from '../event-loop.ts';
import type { Scheduler } from '../scheduler.ts';
import type { ClockTrap, RunningProgram } from './machine.ts';

// Captured before a simulated program or a fake timer can replace it.
const realImmediate = boundEarly(timers.setImmediate);
const realMs = performance.now.bind(performance);

const eventsPerBatch = 256;
/** A batch starts no event after this much real time, so that progress is shown and Ctrl-C is seen. */
const longestBatchMs = 200;
/** The last immediates of a batch start no event. They finish the drain of an event whose ticks throw. */
const spareImmediates = 4;
const maxEventsPerInstant = 1_000_000;

/** A process, as the loop sees it. */
export interface Runnable {
  readonly id: NodeId;
  readonly running: RunningProgram;
  /** Called when an event and its drain are over. */
  left(): void;
}

export class ProgramLoop implements ErrorCatcher {
  /** The process whose event or drain is running. */
  current: Runnable | undefined;
  events = 0;
  /** Is told of each event before it runs, and may end the run by throwing. */
  watch: ((node: NodeId, number: number) => void) | undefined;
  /** Only if all programs but the clients are Linux programs. It is set from one of their events until other code may run. */
  clockTrap: ClockTrap | undefined;
  private readonly scheduler: Scheduler;
  private readonly maxEvents: number;
  private failure: { readonly error: unknown } | undefined;
  private isClosed = false;
  private hasThrown = false;
  private wait: { readonly until: Promise<unknown>; readonly next: () => void; isOver: boolean } | undefined;
  private instant = 0;
  private eventsInInstant = 0;

  constructor(scheduler: Scheduler, maxEvents: number) {
    this.scheduler = scheduler;
    this.maxEvents = maxEvents;
  }

  /** Runs events until `finished` returns true. It is checked between events, when no program's code is pending. */
  run(finished: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const release = catchErrors(this);
      let remaining = 0;
      let isDone = false;
      let batchEndsAt = 0;
      const startBatch = (): void => {
        batchEndsAt = realMs() + longestBatchMs;
        remaining = eventsPerBatch + spareImmediates;
        for (let i = 0; i < remaining; i++) realImmediate(step);
      };
      const step = (): void => {
        remaining--;
        // After an uncaught exception, Node runs the next immediate before the remaining ticks.
        if (this.hasThrown) this.hasThrown = false;
        else if (!isDone) isDone = this.advance(finished, remaining >= spareImmediates && realMs() < batchEndsAt);
        if (remaining > 0) return;
        if (isDone) {
          release();
          if (this.failure === undefined) resolve();
          else reject(this.failure.error);
        } else if (this.wait === undefined || this.wait.isOver || this.current !== undefined) startBatch();
        else this.wait.until.then(startBatch);
      };
      startBatch();
    });
  }

  /** Runs `action` as an event of `process`. A scheduler entry may call this once, as its last step. */
  enter(process: Runnable, action: () => void): void {
    this.countEvent(process);
    this.clockTrap?.set(!process.running.usesMicrotasks);
    this.watch?.(process.id, this.events);
    this.current = process;
    // A server has a limit of its own.
    if (process.running.usesMicrotasks) noteEventStart(process.id, this.events);
    try {
      process.running.enter(action);
    } catch (error) {
      this.deliver(process, error, 'uncaughtException');
    }
    if (!process.running.usesMicrotasks) this.leave();
  }

  /** Stops simulated time until `work` has settled. `next` then runs before any other event. */
  waitFor(work: Promise<unknown>, next: () => void): void {
    const end = (): void => {
      wait.isOver = true;
    };
    const wait = { until: work.then(end, end), next, isOver: false };
    this.wait = wait;
  }

  claim(error: unknown, origin: Origin): boolean {
    if (this.current === undefined) return false;
    this.hasThrown = true;
    this.deliver(this.current, error, origin);
    return true;
  }

  /** Ends the run after the current event. Only the first error is reported. */
  fail(error: unknown): void {
    this.failure ??= { error };
  }

  close(): void {
    this.isClosed = true;
  }

  /** Ends the last event, and runs the next ones up to the first that needs a drain. Returns whether the run is over. */
  private advance(finished: () => boolean, mayEnter: boolean): boolean {
    try {
      this.leave();
      // The limit lets the real event loop turn even if no event needs a drain.
      for (let steps = 0; mayEnter && steps < eventsPerBatch && this.current === undefined; steps++) {
        if (this.failure !== undefined || this.isClosed) return true;
        const { wait } = this;
        if (wait !== undefined) {
          if (!wait.isOver) return false;
          this.wait = undefined;
          wait.next();
        } else if (finished()) return true;
        else if (!this.scheduler.step()) throw new Error('the simulation is stuck: nothing is scheduled');
      }
    } catch (error) {
      this.fail(error);
    } finally {
      this.clockTrap?.set(false);
    }
    return this.failure !== undefined && this.current === undefined;
  }

  private leave(): void {
    const { current } = this;
    if (current === undefined) return;
    noteEventEnd();
    try {
      current.running.leave?.();
    } finally {
      this.current = undefined;
      current.left();
    }
  }

  private deliver({ running }: Runnable, error: unknown, origin: Origin): void {
    try {
      if (running.uncaught === undefined) this.fail(error);
      else running.uncaught(error, origin);
    } catch (second) {
      this.fail(second);
    }
  }

  private countEvent({ id }: Runnable): void {
    if (++this.events > this.maxEvents) {
      throw new TooManyEvents(`the run exceeded ${formatCount(this.maxEvents)} events`);
    }
    if (this.scheduler.now !== this.instant) {
      this.instant = this.scheduler.now;
      this.eventsInInstant = 0;
    } else if (++this.eventsInInstant > maxEventsPerInstant) {
      throw new BusyNode(
        `${id} is in a busy loop: ${formatCount(maxEventsPerInstant)} events ran at ${formatDuration(this.instant)} after boot without any time passing.`,
        'Code takes no time in the simulator. Make the loop wait for a timer, or run the test with `-w docker`.',
      );
    }
  }
}
