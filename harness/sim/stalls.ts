/**
 * Time that passes in the middle of a handler: a collection of garbage, a processor that others have taken. It begins behind a look at
 * the clock, so that the next look shows another time, and whatever the handler does from there on is done that much later.
 *
 * The handler itself runs at one stroke. What leaves the node behind a stall is held back until its end, and so long the node stands
 * still, so nobody can tell the difference.
 */

import type { Nanos } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';
import type { Process } from './host.ts';
import type { Scheduler } from './scheduler.ts';

/** Asked at each look at the clock: for how long the node stands still behind it. Nearly always 0. */
export type Stalls = () => Nanos;

/** Between two stalls of a node, on average. Many runs have none, and show what happens without. */
const gaps: readonly (Nanos | undefined)[] = [undefined, undefined, 1_000_000_000, 200_000_000];

/** Of ten, one is as long as this at most, and the others as the first. */
const short: Nanos = 20_000_000;
const long: Nanos = 150_000_000;

/** Makes the stalls of each node of a run; undefined where it has none. */
export function drawStalls(scheduler: Scheduler, random: Random): ((node: string) => Stalls) | undefined {
  const gap = random.pick(gaps);
  return gap === undefined ? undefined : (node) => createStalls(scheduler, random.split(node), gap);
}

function createStalls(scheduler: Scheduler, random: Random, gap: Nanos): Stalls {
  let due = random.exponential(gap);
  // Of a handler that looks several times, any look may be the one.
  let passes = random.int(0, 3);
  return () => {
    if (scheduler.now < due || passes-- > 0) return 0;
    passes = random.int(0, 3);
    due = scheduler.now + random.exponential(gap);
    return random.int(1_000_000, random.chance(0.1) ? long : short);
  };
}

/** True while the process is ahead of the world: what it does now belongs to the end of its stall. */
export const isAhead = ({ busyUntil }: Process, { now }: Scheduler): boolean => busyUntil > now;

/** Does at the end of a stall what came behind it, unless the process has died by then. */
export function afterStall(process: Process, scheduler: Scheduler, action: () => void): void {
  const act = (): void => {
    if (process.alive) action();
  };
  scheduler.at(process.busyUntil, act, undefined);
}
