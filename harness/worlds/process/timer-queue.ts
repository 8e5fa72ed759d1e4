/**
 * A real-time scheduler with the ordering of the simulator's: actions run in time order, and ties in insertion order.
 *
 * It uses a single timer. With one timer per action, messages less than a millisecond apart could overtake each other.
 */
import type { Nanos } from '../../core/model/types.ts';

export interface TimerQueue {
  /** The monotonic time since the queue was created. */
  readonly now: Nanos;
  /** Runs `action(subject)` at `time` or as soon as possible afterwards, never earlier. */
  at<T>(time: Nanos, action: (subject: T) => void, subject: T): void;
  /** Cancels all pending and future actions. */
  clear(): void;
}

interface Entry {
  readonly time: Nanos;
  run(): void;
}

export function createTimerQueue(): TimerQueue {
  const zero = process.hrtime.bigint();
  const now = (): Nanos => Number(process.hrtime.bigint() - zero);
  /** Sorted with the earliest last, so that removing it is cheap. */
  const entries: Entry[] = [];
  let timer: NodeJS.Timeout | undefined;
  let armedFor = Number.POSITIVE_INFINITY;
  let cleared = false;

  const arm = (): void => {
    const next = entries.at(-1);
    if (cleared || next === undefined || next.time >= armedFor) return;
    clearTimeout(timer);
    armedFor = next.time;
    timer = setTimeout(runDue, Math.max(0, Math.ceil((next.time - now()) / 1e6)));
  };
  const runDue = (): void => {
    armedFor = Number.POSITIVE_INFINITY;
    const moment = now();
    while (!cleared && entries.length > 0 && (entries.at(-1) as Entry).time <= moment) (entries.pop() as Entry).run();
    arm();
  };

  return {
    get now() {
      return now();
    },
    at(time, action, subject) {
      if (cleared) return;
      // Insert before entries with the same time, because the last entry runs first.
      let low = 0;
      let high = entries.length;
      while (low < high) {
        const middle = (low + high) >> 1;
        if ((entries[middle] as Entry).time <= time) high = middle;
        else low = middle + 1;
      }
      entries.splice(low, 0, { time, run: () => action(subject) });
      arm();
    },
    clear() {
      cleared = true;
      entries.length = 0;
      clearTimeout(timer);
    },
  };
}
