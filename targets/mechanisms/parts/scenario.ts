/** Shorter ways to write the scenarios of patterns. */

import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Range } from '../../../harness/core/model/target.ts';
import { defined } from '../../../harness/core/util/defined.ts';

/** A short run under a light load, for patterns whose faults are aimed. */
export const usual = {
  concurrency: 5,
  rate: 100,
  duration: seconds(5),
  settle: milliseconds(500),
  observeEvery: milliseconds(250),
} as const;

/** From `min` to `max` milliseconds. */
export const within = (min: number, max: number): Range => [milliseconds(min), milliseconds(max)];

/** A fault that comes again and again: short ones, with time to recover in between. */
export const often = (nemesis: string, options: FaultRule['options'] = {}, lasts = within(200, 900)): FaultRule => ({
  nemesis,
  options,
  first: within(300, 2500),
  lasts,
  gap: within(800, 2500),
});

/** Syncs take so long that somebody asks meanwhile, and then the power fails: whatever was said before a sync had ended may be gone. */
export const powerOnSlowDisk = (byMs: number, role?: string): readonly FaultRule[] => [
  { nemesis: 'disk-slow', options: { byMs, ...defined({ role }) }, first: within(500, 600), lasts: seconds(60) },
  {
    nemesis: 'power',
    options: defined({ role }),
    first: within(1200, 1800),
    lasts: within(20, 60),
    gap: within(1500, 2000),
  },
];
