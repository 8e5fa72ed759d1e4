/**
 * Stalls in the middle of a handler, such as a GC pause or CPU starvation. A stall starts right after the node reads
 * its clock, so the next read returns a later time and the rest of the handler takes effect late.
 *
 * The handler still runs in one go. Its later output is held back until the stall ends, and the node handles no other
 * events until then, so the result is indistinguishable from a real stall.
 */

import type { Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { Process } from './process.ts';
import type { Scheduler } from './scheduler.ts';

/** Called on each clock read. Returns the length of the stall that follows it, which is almost always 0. */
export type Stalls = () => Nanos;

/** The mean time between a node's stalls, picked once per run. Half of the runs have no stalls. */
const gaps: readonly (Nanos | undefined)[] = [undefined, undefined, 1_000_000_000, 200_000_000];

/** The maximum length of a stall: `short` for 90% of stalls, `long` for the rest. */
const short: Nanos = 20_000_000;
const long: Nanos = 150_000_000;

/** Returns a factory for each node's stalls, or `undefined` if this run has none. */
export function drawStalls(scheduler: Scheduler, random: Random): ((node: string) => Stalls) | undefined {
  const gap = random.pick(gaps);
  return gap === undefined ? undefined : (node) => createStalls(scheduler, random.split(node), gap);
}

function createStalls(scheduler: Scheduler, random: Random, gap: Nanos): Stalls {
  let due = random.exponential(gap);
  // Skip a few reads, so that the stall can follow any of a handler's clock reads.
  let readsToSkip = random.int(0, 3);
  return () => {
    if (scheduler.now < due || readsToSkip-- > 0) return 0;
    readsToSkip = random.int(0, 3);
    due = scheduler.now + random.exponential(gap);
    return random.int(1_000_000, random.chance(0.1) ? long : short);
  };
}

/** True during a stall, when the process's output must be deferred. */
export const isAhead = ({ busyUntil }: Process, { now }: Scheduler): boolean => busyUntil > now;

/** Runs `action` when the stall ends, unless the process has died by then. */
export function afterStall(process: Process, scheduler: Scheduler, action: () => void): void {
  const act = (): void => {
    if (process.alive) action();
  };
  scheduler.at(process.busyUntil, act, undefined);
}
