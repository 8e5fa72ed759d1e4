/**
 * Numbers are sent, and one reader collects in the end what has arrived: for queues, which readers would take from each other, and for
 * the effects of requests behind a proxy. What was acknowledged must have arrived, once.
 *
 * Actions: `add` (input: a number that is used once in the whole run), and at the end `read` (output: all that arrived, in any order).
 *
 * Options: `atLeastOnce` (false: true allows repeats), `quietMs` (0: for so long before the end of the load nothing is sent).
 */
import { dataLoss } from '../checkers/durability/data-loss.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { concat, sleep, stagger, timeLimit } from '../harness/core/generators/generators.ts';
import { untilOk } from '../harness/core/generators/generators-by-thread.ts';
import { defineWorkload, milliseconds, seconds } from '../harness/core/model/define.ts';
import type { Json, Operation } from '../harness/core/model/types.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import { booleanOption, numberOption } from './lib/options.ts';

export const deliveries = defineWorkload({
  name: 'deliveries',
  about: 'sends unique numbers, and collects them in the end: what was acknowledged has arrived, once',
  generator({ rate, duration, options }) {
    const numbers = stagger(rate, numbersFrom(1));
    const quiet = milliseconds(numberOption(options, 'quietMs', 0));
    return quiet === 0 ? numbers : concat(timeLimit(duration - quiet, numbers), sleep(duration));
  },
  // A cluster that was down as a whole takes its time to serve again.
  final: () => untilOk({ action: 'read', input: null }, { attempts: 55, pause: seconds(1) }),
  checkers: (options) => [
    booleanOption(options, 'atLeastOnce', false) ? lossOf((arrived) => [...new Set(arrived)]) : dataLoss(),
  ],
});

const numbersFrom = (input: number): Generator => ({
  next: ({ random, free }) => ({
    kind: 'invoke',
    invocation: { action: 'add', input },
    thread: random.pick(free),
    next: numbersFrom(input + 1),
  }),
});

/** The checker `data-loss`, of the numbers that are taken from what has arrived. */
export function lossOf(numbersIn: (arrived: readonly Json[]) => readonly Json[]): Checker {
  const { name, check } = dataLoss();
  const reduced = (operation: Operation): Operation => {
    const { completion } = operation;
    if (completion.type !== 'ok' || !Array.isArray(completion.output)) return operation;
    return { ...operation, completion: { type: 'ok', output: numbersIn(completion.output) } };
  };
  return { name, check: (history) => check({ ...history, operations: history.operations.map(reduced) }) };
}
