/** What each algorithm may do, wherever its windows start. */
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Nanos } from '../../../harness/core/model/types.ts';
import type { Promises } from './options.ts';

export interface Bounds {
  /** How many requests an unused limit admits at once. */
  readonly capacity: number;
  /** The length of a window, or the time in which an empty bucket fills. */
  readonly period: Nanos;
  /** After this time without requests, the whole capacity is available. */
  readonly recovery: Nanos;
  /** The most requests that may be admitted within `span`. */
  mostWithin(span: Nanos): number;
  /** The fewest requests within the last `span` that justify a rejection. */
  leastWithin(span: Nanos): number;
}

/** Limiters round their timestamps and the interval between two tokens. */
const rounding = { time: milliseconds(5), share: 0.01 };

export function boundsOf({ algorithm, limit, per, burst = limit, tolerance = 0, tick = 0 }: Promises): Bounds {
  const period = (burst / limit) * per;
  const errorOf = (span: Nanos): Nanos => tick + rounding.time + rounding.share * span;
  const never = Number.POSITIVE_INFINITY;
  const bucket = (windows: number): number => burst + Math.floor(limit * windows);
  const window = (windows: number): number => (windows <= 1 ? limit : never);
  const { most, least } = {
    'token-bucket': { most: bucket, least: bucket },
    'fixed-window': { most: (windows: number) => limit * Math.floor(windows + 2), least: window },
    'sliding-log': { most: (windows: number) => limit * Math.floor(windows + 1), least: window },
    // The weighted count may be rounded either way.
    'sliding-counter': {
      most: (windows: number) => bucket(windows) + 1,
      least: (windows: number) => window(windows / 2),
    },
  }[algorithm];
  const memory = algorithm === 'sliding-counter' ? 2 * period : period;
  return {
    capacity: burst,
    period,
    recovery: memory + 2 * errorOf(memory),
    mostWithin: (span) => most((span + errorOf(span)) / per) + tolerance,
    leastWithin: (span) => least(Math.max(0, span - errorOf(span)) / per) - tolerance,
  };
}
