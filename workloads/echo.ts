/**
 * Sends strings to nodes and expects them back unchanged. This is Maelstrom's first workload, which tests that a program
 * speaks the protocol.
 *
 * Actions:
 * - `echo`: Input: a string. Output: the string that came back.
 */
import { echoes } from '../checkers/consistency/echoes.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation } from '../harness/core/model/types.ts';
import { awaitRecovery } from './lib/final-reads.ts';
import type { FinalReadOptions } from './lib/options.ts';

export interface EchoOptions extends FinalReadOptions {}

export const echo = defineWorkload({
  name: 'echo',
  about: 'Sends strings. Checks that each comes back unchanged.',
  generator: ({ rate }) => stagger(rate, requestsFrom(1)),
  final: (plan) => awaitRecovery(plan, request(0)),
  checkers: () => [echoes()],
});

const request = (number: number): Invocation => ({ action: 'echo', input: `Please echo ${number}` });

const requestsFrom = (number: number): Generator => ({
  next: ({ random, free }) => ({
    kind: 'invoke',
    invocation: request(number),
    // A random free thread: threads are bound to nodes, and every node must get requests.
    thread: random.pick(free),
    next: requestsFrom(number + 1),
  }),
});
