/**
 * Last reads of what is worked through one by one, such as events that wait for their consumers: they are repeated until they lack
 * nothing, or nothing new has come for a while. What still waits its turn is not lost.
 */
import type { Generator } from '../../harness/core/generators/generator.ts';
import { told } from '../../harness/core/generators/generators.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';

/** Between two rounds: a service at work does something in that time. */
const pause: Nanos = 1_000_000_000;

/**
 * @param reads one round of them
 * @param checker tells whether anything is missing
 */
export function lastRounds({ soFar }: WorkloadPlan, reads: () => Generator, checker: Checker): Generator {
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
        const said = answers.toSorted();
        if (isComplete() || said.join() === before.join()) return step;
        return round(reads(), context.now + pause, said, []).next(context);
      },
      update(event) {
        const { invocation, completion } = event;
        const answer = completion.type === 'ok' ? [`${invocation.node} ${JSON.stringify(completion.output)}`] : [];
        return round(told(reading, event), notBefore, before, [...answers, ...answer]);
      },
    };
  }
}
