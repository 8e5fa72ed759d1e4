/** Time in containers: it passes by itself, and what is to happen is done when its moment has come. */
import type { Nanos } from '../core/model/types.ts';

/**
 * Actions at their times; never early, which a timer of Node may be, by a millisecond. What has not come by the end does
 * not come, nor does it keep the process waiting.
 */
export function createTimerQueue(now: () => Nanos): { at(time: Nanos, action: () => void): void; clear(): void } {
  const timers = new Set<NodeJS.Timeout>();
  let over = false;
  const at = (time: Nanos, action: () => void): void => {
    const left = time - now();
    if (over) return;
    if (left <= 0) {
      setImmediate(() => {
        if (!over) action();
      });
      return;
    }
    const timer = setTimeout(
      () => {
        timers.delete(timer);
        at(time, action);
      },
      Math.ceil(left / 1e6),
    );
    timers.add(timer);
  };
  return {
    at,
    clear() {
      over = true;
      for (const timer of timers) clearTimeout(timer);
    },
  };
}
