/**
 * Sets that converge: a value that one node has taken must in the end be known to every node. `broadcast` and `g-set` are
 * the same promise in two vocabularies of Maelstrom.
 *
 * Actions: `broadcast` or `add` (input: a number that is used once), `read` (output: all values, in any order).
 *
 * Options: `readShare` (of `broadcast` 0.5, of `g-set` 0.2), `convergeWithinMs` (10000): how long the last reads wait for all nodes to say the same.
 */
import { convergence } from '../checkers/consistency/convergence.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Workload } from '../harness/core/model/target.ts';
import { agreedReads } from './lib/agreed-reads.ts';
import { numberOption } from './lib/options.ts';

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
  'tells one node a value, which all must know in the end',
  // As in Maelstrom: bounds on messages an operation are meant for such a load.
  0.5,
);
export const growOnlySet = converging(
  'g-set',
  'add',
  'adds to a set that only grows, which all nodes must hold in the end',
);

const growing = (action: string, readShare: number, value: number): Generator => ({
  next({ random, free }) {
    const reads = random.chance(readShare);
    return {
      kind: 'invoke',
      invocation: reads ? { action: 'read', input: null } : { action, input: value },
      // Any free thread, not the first: threads are bound to nodes, and all nodes must be asked.
      thread: random.pick(free),
      next: growing(action, readShare, reads ? value : value + 1),
    };
  },
});
