/**
 * A node's clocks. The wall clock has an offset, drifts and can jump. The monotonic clock only drifts, and has a random
 * origin to expose code that compares it across nodes.
 */
import type { Clock } from '../../core/model/node.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { ClockOptions } from './options.ts';
import type { Scheduler } from './scheduler.ts';

/** For libraries and programs, the wall clock starts on 1 January 2025. They expect a plausible date. */
export const epochMs = 1_735_689_600_000;

export interface SimClock extends Clock {
  /** The date at which `now` is 0, in milliseconds since 1970. */
  readonly epochMs: number;
  /** Adds `offset` to the wall clock. */
  shift(offset: Nanos): void;
  /** Adds `ppm` parts per million to the wall clock's rate from now on. */
  drift(ppm: number): void;
  /** The wall clock's current difference from true time. */
  error(): Nanos;
  /** The earliest true time at which the monotonic clock has advanced by `after`. */
  due(after: Nanos): Nanos;
  /** After a power loss, the monotonic clock gets a new origin. The wall clock keeps running. */
  reboot(): void;
  /** Gives the monotonic clock the origin with which it is this far ahead of the wall clock. */
  setMonotonicLead(lead: Nanos): void;
  /** Reads as `until` until the scheduler catches up. Used while a handler is stalled (`stalls.ts`). */
  runAhead(until: Nanos): void;
  /** Follows a reading. See `ClockOptions.tickChance`. It never puts the clock more than a millisecond ahead. */
  mayTick(): void;
}

export function createClock(scheduler: Scheduler, random: Random, options: ClockOptions): SimClock {
  const rate = 1 + (random.unit() * 2 - 1) * options.driftPpm * 1e-6;
  let offset = Math.round((random.unit() * 2 - 1) * options.offset);
  const randomOrigin = (): Nanos => random.int(1, 1_000_000) * 1_000_000;
  let base = randomOrigin();
  let ahead = 0;
  const time = (): Nanos => Math.max(scheduler.now, ahead);
  const elapsed = (): Nanos => Math.floor(time() * rate);
  let drift = 0;
  let driftingSince = 0;
  const drifted = (): Nanos => (drift === 0 ? 0 : Math.floor((time() - driftingSince) * drift * 1e-6));
  const now = (): Nanos => elapsed() + offset + drifted();
  return {
    epochMs: options.epochMs ?? epochMs,
    now,
    monotonic: () => base + elapsed(),
    shift(by) {
      offset += by;
    },
    drift(ppm) {
      offset += drifted();
      drift += ppm;
      driftingSince = time();
    },
    error: () => elapsed() + offset + drifted() - time(),
    due(after) {
      const target = elapsed() + (after > 0 ? Math.ceil(after) : 0);
      const guess = Math.ceil(target / rate);
      return Math.floor(guess * rate) >= target ? guess : guess + 1;
    },
    reboot() {
      base = randomOrigin() - elapsed();
    },
    setMonotonicLead(lead) {
      base = now() + lead - elapsed();
    },
    runAhead(until) {
      ahead = until;
    },
    mayTick() {
      if (options.tickChance === undefined || ahead > scheduler.now) return;
      const ticks = random.chance(options.tickChance);
      if (ticks) ahead = scheduler.now + (Math.floor(now() / 1e6) + 1) * 1e6 - now();
    },
  };
}
