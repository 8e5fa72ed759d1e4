/** What retries are for: while single attempts fail, each by itself, more calls succeed than attempts do. */
import type { Checker } from '../../harness/core/model/verdict.ts';
import { rates } from '../traffic/rates.ts';

/** @param atLeast the share of all calls that must succeed, from 0 to 1 */
export const masking = (atLeast: number): Checker =>
  rates({
    name: 'masking',
    anomaly: 'unmasked-failure',
    events: 'calls that succeeded',
    because: 'though another attempt would have helped',
    claim: { atLeast },
    alpha: 1e-6,
    samples({ operations }) {
      const failed = operations.filter(({ completion }) => completion.type !== 'ok').map(({ index }) => index);
      const trials = operations.length;
      return [{ what: 'In all', events: trials - failed.length, trials, operations: failed.slice(0, 5) }];
    },
  });
