/** The clock of a container run. It starts when all nodes are ready, and wakes the run whenever something happens. */
import type { Nanos } from '../core/model/types.ts';
import { createTimerQueue } from './timer-queue.ts';

export interface RunClock {
  /** 0 until the run begins. */
  now(): Nanos;
  begin(): void;
  /** Converts the host's monotonic time to run time. Times during startup become 0. */
  sinceBegin(monotonic: bigint): Nanos;
  at(time: Nanos, action: () => void): void;
  /** Wakes `until` so that it rechecks its condition. */
  act(): void;
  /** Resolves when `finished` returns true or the run is over. */
  until(finished: () => boolean): Promise<void>;
  isOver(): boolean;
  end(): void;
}

/** Clients of real systems do not call `act`, so the condition is also polled. */
const pollIntervalMs = 5;

export function createRunClock(): RunClock {
  let zero: bigint | undefined;
  let isOver = false;
  let wake: (() => void) | undefined;
  const now = (): Nanos => (zero === undefined ? 0 : Number(process.hrtime.bigint() - zero));
  const act = (): void => wake?.();
  const timers = createTimerQueue(now);
  return {
    now,
    act,
    begin() {
      zero = process.hrtime.bigint();
    },
    sinceBegin: (monotonic) => (zero === undefined || monotonic < zero ? 0 : Number(monotonic - zero)),
    at: (time, action) =>
      timers.at(time, () => {
        action();
        act();
      }),
    until: (finished) =>
      new Promise((resolve) => {
        const poll = setInterval(act, pollIntervalMs);
        wake = () => {
          if (!isOver && !finished()) return;
          clearInterval(poll);
          wake = undefined;
          resolve();
        };
        wake();
      }),
    isOver: () => isOver,
    end() {
      isOver = true;
      timers.clear();
      act();
    },
  };
}
