/** What many ask for is answered from the cache, whatever else is read besides: for histories of the workload `pages`. */
import { rates } from '../../../../checkers/traffic/rates.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { readersOf, tierOf } from '../traces.ts';

export interface HitRateOptions {
  readonly atLeast?: number;
  /** Only what this tier answers counts; where absent, all but the store do. */
  readonly tier?: string;
  /** A cache needs time to fill. */
  readonly filledAfterMs?: number;
}

export const hitRate = ({ atLeast = 0.8, tier, filledAfterMs = 2000 }: HitRateOptions = {}): Checker =>
  rates({
    name: tier === undefined ? 'hit-rate' : `hit-rate-${tier}`,
    anomaly: 'low-hit-rate',
    events: `requests of readers answered from ${tier === undefined ? 'a cache' : `the ${tier}`}`,
    because: 'though they ask for the same pages all the time',
    claim: { atLeast },
    alpha: 1e-6,
    samples(history) {
      const all = readersOf(history, milliseconds(filledAfterMs));
      const missed = all.filter((one) => (tier === undefined ? tierOf(one) === 'store' : tierOf(one) !== tier));
      if (all.length === 0) return [];
      return [
        {
          what: `From ${filledAfterMs} ms on`,
          ...{ events: all.length - missed.length, trials: all.length, at: missed[0]?.calledAt ?? 0 },
          operations: missed.slice(0, 5).map(({ index }) => index),
        },
      ];
    },
  });
