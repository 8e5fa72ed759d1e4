/**
 * Checks that retries mask independent failures: more calls must succeed than single attempts do.
 *
 * Anomaly: `unmasked-failure`.
 */
import { countedOperations, succeeded } from '../../harness/core/measure/outcomes.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { rates } from '../traffic/rates.ts';

/** @param atLeast the minimum share of calls that must succeed, from 0 to 1 */
export const masking = (atLeast: number): Checker =>
  rates({
    name: 'masking',
    anomaly: 'unmasked-failure',
    events: 'successful calls',
    because: 'although a retry would have helped',
    claim: { atLeast },
    alpha: 1e-6,
    samples(history) {
      const calls = countedOperations(history);
      const failed = calls.filter((call) => !succeeded(call)).map(({ index }) => index);
      const trials = calls.length;
      return [{ what: 'Over the whole run', events: trials - failed.length, trials, operations: failed.slice(0, 5) }];
    },
  });
