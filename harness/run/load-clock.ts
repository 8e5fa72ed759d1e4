/**
 * The time that a generator is told. It is the world's, until a load fault makes it pass faster, stand still or leap: so a
 * workload that knows its own rate and nothing of faults asks for four times as much, or for everything at once.
 *
 * While time is bent it goes from one due moment to the next and never skips any. A timer that rings late
 * costs no operation then, which is what makes an overload an open loop.
 */
import type { Nanos } from '../core/model/types.ts';

export interface LoadClock {
  now(): Nanos;
  /** When, in the world's time, to ask a generator again that waits until `time`; undefined: now, its time has come. */
  await(time: Nanos): Nanos | undefined;
  /** When that moment of the load's time was in the world's; now, where it was bent since. */
  worldTime(time: Nanos): Nanos;
  /** From now on the load's time passes so many times as fast; at 0 it stands still. */
  pace(factor: number): void;
  /** It is `time` now, where it was not later already. */
  leap(time: Nanos): void;
}

export function createLoadClock(worldNow: () => Nanos): LoadClock {
  let factor = 1;
  /** Where both stood when the pace last changed. */
  let since = { world: 0, load: 0 };
  /** How far the generator has been told, while time is bent. */
  let told = 0;
  /** What it said last that it waits for. */
  let due = 0;
  const passed = (): Nanos => since.load + Math.floor((worldNow() - since.world) * factor);
  const now = (): Nanos => (factor === 1 ? passed() : told);
  return {
    now,
    await(time) {
      due = time;
      if (factor === 0) return Number.POSITIVE_INFINITY;
      if (factor !== 1 && time <= passed()) {
        told = Math.max(told, time);
        return undefined;
      }
      return Math.max(worldNow() + 1, since.world + Math.ceil((time - since.load) / factor));
    },
    worldTime(time) {
      if (factor === 0 || time < since.load) return worldNow();
      return Math.min(worldNow(), since.world + Math.ceil((time - since.load) / factor));
    },
    pace(next) {
      // What was due by now and has found no free client is dropped: it would come as a burst that nobody asked for.
      told = Math.max(now(), Math.min(passed(), due));
      since = { world: worldNow(), load: told };
      factor = next;
    },
    leap(time) {
      told = Math.max(now(), time);
      since = { world: worldNow(), load: told };
    },
  };
}
