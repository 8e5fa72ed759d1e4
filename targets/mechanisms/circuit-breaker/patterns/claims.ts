/** The specification's claims about the circuit breaker. */
import { percentile } from '#harness/core/measure/latency';
import type { Claim } from '#targets/catalogue/flaws';
import { numberField } from '../../parts/fields.ts';

export const answersAtOnce: Claim = {
  id: 'circuit-breaker/response-immediate',
  quote: 'An open circuit rejects calls without delay',
  measure({ fixed }) {
    const operations = fixed?.operations ?? [];
    const took = (outcome: string): readonly number[] =>
      operations.flatMap(({ completion, calledAt, returnedAt }) => {
        const answer = completion.type === 'ok' ? 'ok' : completion.error;
        return answer === outcome && returnedAt !== undefined ? [returnedAt - calledAt] : [];
      });
    const [rejected, served] = [percentile(took('rejected'), 0.5), percentile(took('ok'), 0.5)];
    if (rejected === undefined || served === undefined) return undefined;
    const measured = `median latency was ${(rejected / 1e6).toFixed(1)} ms for rejected calls and ${(served / 1e6).toFixed(1)} ms for successful ones`;
    return { measured, holds: rejected < served };
  },
};

export const overhead: Claim = {
  id: 'circuit-breaker/added-latency',
  quote: 'A breaker adds at most 1 ms to a call',
  measure({ fixed }) {
    // In the simulator handlers take no time.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    const times = fixed.operations.flatMap(({ completion }) =>
      completion.type === 'ok' ? [numberField(completion.output, 'guardMs', 0)] : [],
    );
    const [median, p99] = [percentile(times, 0.5), percentile(times, 0.99)];
    if (median === undefined || p99 === undefined) return undefined;
    const measured = `the breaker adds ${median.toFixed(3)} ms per call at p50 and ${p99.toFixed(3)} ms at p99`;
    return { measured, holds: p99 <= 1 };
  },
};
