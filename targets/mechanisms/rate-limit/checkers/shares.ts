/** Shares are lent so that the quota is not asked for each request: some must be admitted without it. */
import { rates } from '../../../../checkers/traffic/rates.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

export const shares = (): Checker =>
  rates({
    name: 'shares',
    anomaly: 'unused-shares',
    events: 'requests decided without the quota',
    because: 'though their users come back all the time',
    claim: { atLeast: 0.15 },
    alpha: 1e-6,
    optional: true,
    samples({ header, operations, observations }) {
      // How often a user comes back in time depends on how fast the machine is.
      if (header.world !== 'sim') return [];
      const loans = observations.reduce((most, { metrics }) => Math.max(most, metrics.rate_limit_loans_total ?? 0), 0);
      return [{ what: 'In all', events: operations.length - loans, trials: operations.length }];
    },
  });
