/**
 * The final reads of workloads with a backlog, such as events that wait for consumers. The reads are repeated until
 * nothing is missing or a round shows no progress, so that a queued item is not reported as lost.
 */
import type { Generator } from '../../harness/core/generators/generator.ts';
import { applyUpdate } from '../../harness/core/generators/generators.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';

/** The pause between rounds: long enough for a working service to make progress. */
const pause: Nanos = 1_000_000_000;

/**
 * @param reads returns one round of reads
 * @param checker decides whether anything is missing
 */
export function finalRounds({ soFar }: WorkloadPlan, reads: () => Generator, checker: Checker): Generator {
  const isComplete = (): boolean => soFar === undefined || checker.check(soFar()).valid !== 'invalid';
  return round(reads(), 0, [], []);

  function round(
    reading: Generator,
    notBefore: Nanos,
    before: readonly string[],
    answers: readonly string[],
  ): Generator {
    return {
      next(context) {
        if (context.now < notBefore) return { kind: 'wait', until: notBefore, next: this };
        const step = reading.next(context);
        if (step.kind !== 'done') return { ...step, next: round(step.next, notBefore, before, answers) };
        const sorted = answers.toSorted();
        if (isComplete() || sorted.join() === before.join()) return step;
        return round(reads(), context.now + pause, sorted, []).next(context);
      },
      update(event) {
        const { invocation, completion } = event;
        const answer = completion.type === 'ok' ? [`${invocation.node} ${JSON.stringify(completion.output)}`] : [];
        return round(applyUpdate(reading, event), notBefore, before, [...answers, ...answer]);
      },
    };
  }
}
