/**
 * Sends unique numbers and collects them with a single read at the end. Every acknowledged number must arrive exactly once.
 * Use it for queues, where concurrent readers would consume each other's messages, and for side effects behind a proxy.
 *
 * Actions:
 * - `add`: Input: a number that is unique in the run. Output: ignored.
 * - `read`: final read only. Input: null. Output: all numbers that arrived, in any order.
 */
import { dataLoss } from '../checkers/durability/data-loss.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { concat, sleep, stagger, timeLimit } from '../harness/core/generators/generators.ts';
import { untilOk } from '../harness/core/generators/generators-by-thread.ts';
import { defineWorkload, milliseconds, seconds } from '../harness/core/model/define.ts';
import type { Json, Operation } from '../harness/core/model/types.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import { booleanOption, numberOption } from './lib/options.ts';

export interface DeliveriesOptions {
  /** Allows duplicates. Default: false. */
  readonly atLeastOnce?: boolean;
  /** Stops sending this long before the end of the load, in ms. Default: 0. */
  readonly quietMs?: number;
}

export const deliveries = defineWorkload({
  name: 'deliveries',
  about: 'Sends unique numbers and collects them at the end. Checks exactly-once delivery.',
  generator({ rate, duration, options }) {
    const numbers = stagger(rate, numbersFrom(1));
    const quiet = milliseconds(numberOption(options, 'quietMs', 0));
    return quiet === 0 ? numbers : concat(timeLimit(duration - quiet, numbers), sleep(duration));
  },
  // A cluster that was completely down can take a long time to recover.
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

/** The `data-loss` checker, applied to the numbers that `numbersIn` extracts from each read. */
export function lossOf(numbersIn: (arrived: readonly Json[]) => readonly Json[]): Checker {
  const { name, check } = dataLoss();
  const reduced = (operation: Operation): Operation => {
    const { completion } = operation;
    if (completion.type !== 'ok' || !Array.isArray(completion.output)) return operation;
    return { ...operation, completion: { type: 'ok', output: numbersIn(completion.output) } };
  };
  return { name, check: (history) => check({ ...history, operations: history.operations.map(reduced) }) };
}
