/**
 * The clock that a generator sees. It follows the world's clock until a load fault speeds it up, pauses it or makes it jump.
 * This lets any workload produce a surge or a thundering herd without knowing about faults.
 *
 * At a changed speed, the clock advances from one due time to the next and skips none. A late timer therefore loses no
 * operations, which makes a surge an open-loop load.
 */
import type { Nanos } from '../core/model/types.ts';

export interface LoadClock {
  now(): Nanos;
  /** The world time at which to resume a generator that waits until `time`, or undefined to resume it now. */
  await(time: Nanos): Nanos | undefined;
  /** Converts a past load time to world time. Returns the current time if the speed has changed since. */
  worldTime(time: Nanos): Nanos;
  /** Sets the speed relative to the world's clock. 0 pauses it. */
  pace(factor: number): void;
  /** Jumps forward to `time`, unless it has already passed. */
  leap(time: Nanos): void;
}

export function createLoadClock(worldNow: () => Nanos): LoadClock {
  let factor = 1;
  /** Both clocks' readings at the last change of speed. */
  let since = { world: 0, load: 0 };
  /** The time that the generator sees while the speed is not 1. */
  let shown = 0;
  /** The time that the generator last waited for. */
  let due = 0;
  const passed = (): Nanos => since.load + Math.floor((worldNow() - since.world) * factor);
  const now = (): Nanos => (factor === 1 ? passed() : shown);
  return {
    now,
    await(time) {
      due = time;
      if (factor === 0) return Number.POSITIVE_INFINITY;
      if (factor !== 1 && time <= passed()) {
        shown = Math.max(shown, time);
        return undefined;
      }
      return Math.max(worldNow() + 1, since.world + Math.ceil((time - since.load) / factor));
    },
    worldTime(time) {
      if (factor === 0 || time < since.load) return worldNow();
      return Math.min(worldNow(), since.world + Math.ceil((time - since.load) / factor));
    },
    pace(next) {
      // Drop overdue operations that found no free client. They would otherwise arrive as an unintended burst.
      shown = Math.max(now(), Math.min(passed(), due));
      since = { world: worldNow(), load: shown };
      factor = next;
    },
    leap(time) {
      shown = Math.max(now(), time);
      since = { world: worldNow(), load: shown };
    },
  };
}
