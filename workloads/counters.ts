/**
 * Eventually consistent counters: in the end every node must return the sum of all additions. `g-counter` only
 * increments, and `pn-counter` also decrements.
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
    generator({ rate, options }) {
      const largest = numberOption(options, 'largest', 5, 1);
      return stagger(rate, adding(numberOption(options, 'readShare', 0.3), signed ? -largest : 0, largest));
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

function adding(readShare: number, min: number, max: number): Generator {
  const forever: Generator = {
    next: ({ random, free }) => ({
      kind: 'invoke',
      invocation: random.chance(readShare)
        ? { action: 'read', input: null }
        : { action: 'add', input: random.int(min, max) },
      // A random free thread: threads are bound to nodes, and every node must get requests.
      thread: random.pick(free),
      next: forever,
    }),
  };
  return forever;
}
