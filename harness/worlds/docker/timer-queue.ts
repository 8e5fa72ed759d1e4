/** Schedules actions in real time. */
import type { Nanos } from '../../core/model/types.ts';

/**
 * Actions never run early, although a Node timer can fire a millisecond early. `clear` cancels all pending actions, so
 * that they do not keep the process alive.
 */
export function createTimerQueue(now: () => Nanos): { at(time: Nanos, action: () => void): void; clear(): void } {
  const timers = new Set<NodeJS.Timeout>();
  let isCleared = false;
  const at = (time: Nanos, action: () => void): void => {
    const left = time - now();
    if (isCleared) return;
    if (left <= 0) {
      setImmediate(() => {
        if (!isCleared) action();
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
      isCleared = true;
      for (const timer of timers) clearTimeout(timer);
    },
  };
}
