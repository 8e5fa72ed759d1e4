/**
 * Eventually consistent counters: in the end every node must return the sum of all additions. `g-counter` only
 * increments, and `pn-counter` also decrements.
 *
 * `pn-counter` begins to decrement after the first quarter of the load. Until then, an addition that is applied twice makes a
 * read exceed the sum of all additions. Later, such errors cancel out or hide among additions with an unknown outcome.
 *
 * Actions:
 * - `add`: Input: an integer. Output: ignored.
 * - `read`: Input: null. Output: the sum.
 */
import { counterSums } from '../checkers/consistency/counter-sums.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Workload } from '../harness/core/model/target.ts';
import type { Nanos } from '../harness/core/model/types.ts';
import { agreedReads } from './lib/agreed-reads.ts';
import { type ConvergenceOptions, numberOption } from './lib/options.ts';

export interface CounterOptions extends ConvergenceOptions {
  /** The share of operations that are reads, from 0 to 1. Default: 0.3. */
  readonly readShare?: number;
  /** The largest absolute value of an addition. Default: 5. */
  readonly largest?: number;
}

const counting = (name: string, signed: boolean, about: string): Workload =>
  defineWorkload({
    name,
    about,
    generator({ rate, duration, options }) {
      const largest = numberOption(options, 'largest', 5, 1);
      const decrementsFrom = signed ? duration / 4 : Number.POSITIVE_INFINITY;
      return stagger(rate, adding(numberOption(options, 'readShare', 0.3), largest, decrementsFrom));
    },
    final: (plan) => agreedReads(plan, counterSums()),
    checkers: () => [counterSums()],
  });

export const growOnlyCounter = counting(
  'g-counter',
  false,
  'Increments a counter. Checks that all nodes converge on the sum.',
);
export const counter = counting(
  'pn-counter',
  true,
  'Increments and decrements a counter. Checks that all nodes converge on the sum.',
);

function adding(readShare: number, largest: number, decrementsFrom: Nanos): Generator {
  const forever: Generator = {
    next: ({ now, random, free }) => ({
      kind: 'invoke',
      invocation: random.chance(readShare)
        ? { action: 'read', input: null }
        : { action: 'add', input: random.int(now < decrementsFrom ? 0 : -largest, largest) },
      // A random free thread: threads are bound to nodes, and every node must get requests.
      thread: random.pick(free),
      next: forever,
    }),
  };
  return forever;
}
