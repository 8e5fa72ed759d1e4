/**
 * A node's clocks. The wall clock is off, drifts and can be bent; the monotonic one only drifts, and starts anywhere,
 * so that a node which compares it with another's is soon found out.
 */
import type { Clock } from '../core/model/node.ts';
import type { Nanos } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';
import type { ClockOptions } from './options.ts';
import type { Scheduler } from './scheduler.ts';

export interface SimClock extends Clock {
  /** Adds to the wall clock. */
  bend(offset: Nanos): void;
  /** Makes the wall clock run fast by so many parts per million more, from now on. */
  drift(ppm: number): void;
  /** How far the wall clock is off now, all told. */
  error(): Nanos;
  /** The first moment of true time at which the monotonic clock has advanced by `after`. */
  due(after: Nanos): Nanos;
  /** The machine was dark: the monotonic clock starts anew, the wall clock runs on. */
  reboot(): void;
  /** Shows this time already, until the world has come as far: its process is in the middle of a handler (`stalls.ts`). */
  runAhead(until: Nanos): void;
}

export function createClock(scheduler: Scheduler, random: Random, options: ClockOptions): SimClock {
  const rate = 1 + (random.unit() * 2 - 1) * options.driftPpm * 1e-6;
  let offset = Math.round((random.unit() * 2 - 1) * options.offset);
  const anywhere = (): Nanos => random.int(1, 1_000_000) * 1_000_000;
  let base = anywhere();
  let ahead = 0;
  const time = (): Nanos => Math.max(scheduler.now, ahead);
  const elapsed = (): Nanos => Math.floor(time() * rate);
  let drift = 0;
  let driftingSince = 0;
  const drifted = (): Nanos => (drift === 0 ? 0 : Math.floor((time() - driftingSince) * drift * 1e-6));
  return {
    now: () => elapsed() + offset + drifted(),
    monotonic: () => base + elapsed(),
    bend(by) {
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
      base = anywhere() - elapsed();
    },
    runAhead(until) {
      ahead = until;
    },
  };
}
