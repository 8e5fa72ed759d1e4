/**
 * Eventually consistent sets: a value that one node acknowledged must reach every node. Maelstrom's `broadcast` and
 * `g-set` test the same property with different action names.
 *
 * Actions:
 * - `broadcast` (or `add` in `g-set`): Input: a number that is unique in the run. Output: ignored.
 * - `read`: Input: null. Output: all values, in any order.
 */
import { convergence } from '../checkers/consistency/convergence.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Workload } from '../harness/core/model/target.ts';
import { agreedReads } from './lib/agreed-reads.ts';
import { type ConvergenceOptions, numberOption } from './lib/options.ts';

export interface GossipOptions extends ConvergenceOptions {
  /** The share of operations that are reads, from 0 to 1. Default: 0.5 for `broadcast`, 0.2 for `g-set`. */
  readonly readShare?: number;
}

const converging = (name: string, action: 'broadcast' | 'add', about: string, reads = 0.2): Workload =>
  defineWorkload({
    name,
    about,
    effects: { [action]: 'repeatable-write', read: 'none' },
    generator: ({ rate, options }) => stagger(rate, growing(action, numberOption(options, 'readShare', reads), 0)),
    final: (plan) => agreedReads(plan, convergence()),
    checkers: () => [convergence()],
  });

export const broadcast = converging(
  'broadcast',
  'broadcast',
  'Sends each value to one node. Checks that it reaches all nodes.',
  // As in Maelstrom, whose limits on messages per operation assume this mix.
  0.5,
);
export const growOnlySet = converging(
  'g-set',
  'add',
  'Adds to a grow-only set. Checks that all nodes converge on the same members.',
);

const growing = (action: string, readShare: number, value: number): Generator => ({
  next({ random, free }) {
    const reads = random.chance(readShare);
    return {
      kind: 'invoke',
      invocation: reads ? { action: 'read', input: null } : { action, input: value },
      // A random free thread: threads are bound to nodes, and every node must get requests.
      thread: random.pick(free),
      next: growing(action, readShare, reads ? value : value + 1),
    };
  },
});
