/** The time of one run on containers: it begins when all nodes serve, and whoever waits for something looks up when anything happens. */
import type { Nanos } from '../core/model/types.ts';
import { createTimerQueue } from './timer-queue.ts';

export interface RunClock {
  /** 0 until the run begins. */
  now(): Nanos;
  begin(): void;
  /** What happened while the cluster came up happened at the beginning. */
  sinceBegin(monotonic: bigint): Nanos;
  at(time: Nanos, action: () => void): void;
  /** Something happened that the run may wait for. */
  act(): void;
  /** Resolves when it holds, or when the run is over. */
  until(finished: () => boolean): Promise<void>;
  isOver(): boolean;
  end(): void;
}

/** What clients of real systems do happens behind our back, hence the regular look. */
const lookEveryMs = 5;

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
        const look = setInterval(act, lookEveryMs);
        wake = () => {
          if (!isOver && !finished()) return;
          clearInterval(look);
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
