/**
 * Requests IDs from all nodes. No two may be equal, regardless of the node and of faults.
 *
 * Actions:
 * - `generate`: Input: null. Output: an ID of any JSON type.
 */
import { uniqueIds as unique } from '../checkers/consistency/unique-ids.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { awaitRecovery } from './lib/final-reads.ts';
import type { FinalReadOptions } from './lib/options.ts';

export interface UniqueIdsOptions extends FinalReadOptions {}

export const uniqueIds = defineWorkload({
  name: 'unique-ids',
  about: 'Requests IDs from every node. Checks that all are distinct.',
  generator: ({ rate }) => stagger(rate, requests),
  final: (plan) => awaitRecovery(plan, { action: 'generate', input: null }),
  checkers: () => [unique()],
});

const requests: Generator = {
  next: ({ random, free }) => ({
    kind: 'invoke',
    invocation: { action: 'generate', input: null },
    // A random free thread: threads are bound to nodes, and every node must get requests.
    thread: random.pick(free),
    next: requests,
  }),
};
