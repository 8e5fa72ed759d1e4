/** What the document claims of the circuit breaker, for runs to show. */
import { quantile } from '../../../../harness/core/measure/series.ts';
import type { Claim } from '../../../../harness/core/model/target.ts';
import { numberField } from '../../parts/fields.ts';

export const answersAtOnce: Claim = {
  id: 'circuit-breaker/response-immediate',
  quote: 'Response Time: Immediate when open',
  measure({ fixed }) {
    const operations = fixed?.operations ?? [];
    const took = (outcome: string): readonly number[] =>
      operations.flatMap(({ completion, calledAt, returnedAt }) => {
        const answer = completion.type === 'ok' ? 'ok' : completion.error;
        return answer === outcome && returnedAt !== undefined ? [returnedAt - calledAt] : [];
      });
    const [rejected, served] = [quantile(took('rejected'), 0.5), quantile(took('ok'), 0.5)];
    if (rejected === undefined || served === undefined) return undefined;
    const measured = `a rejected call is answered after ${(rejected / 1e6).toFixed(1)} ms, a served one after ${(served / 1e6).toFixed(1)} ms`;
    return { measured, holds: rejected < served };
  },
};

export const overhead: Claim = {
  id: 'circuit-breaker/added-latency',
  quote: 'Circuit Breaker: +0-1ms',
  measure({ fixed }) {
    // In the simulator handlers take no time.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    const times = fixed.operations.flatMap(({ completion }) =>
      completion.type === 'ok' ? [numberField(completion.output, 'guardMs', 0)] : [],
    );
    const [median, p99] = [quantile(times, 0.5), quantile(times, 0.99)];
    if (median === undefined || p99 === undefined) return undefined;
    const measured = `the breaker itself takes ${median.toFixed(3)} ms of a call at the median, and ${p99.toFixed(3)} ms at the 99th percentile`;
    return { measured, holds: p99 <= 1 };
  },
};
