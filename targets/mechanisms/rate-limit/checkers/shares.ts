/** Checks that lending shares pays off: some requests must be decided without asking the quota node. */
import { rates } from '../../../../checkers/traffic/rates.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

export const shares = (): Checker =>
  rates({
    name: 'shares',
    anomaly: 'unused-shares',
    events: 'requests decided without the quota node',
    because: 'although their users send requests continuously',
    claim: { atLeast: 0.15 },
    alpha: 1e-6,
    optional: true,
    samples({ header, operations, observations }) {
      // Outside the simulator, the hit rate of a share depends on the speed of the host.
      if (header.world !== 'sim') return [];
      const loans = observations.reduce((most, { metrics }) => Math.max(most, metrics.rate_limit_loans_total ?? 0), 0);
      return [{ what: 'Overall', events: operations.length - loans, trials: operations.length }];
    },
  });
