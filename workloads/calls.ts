/**
 * An open-loop load: calls arrive as a Poisson process, whether or not earlier ones have returned. Use it to measure latency
 * and overload, because slow responses do not reduce the load. Clients are added as needed, beyond the scenario's concurrency.
 *
 * Actions:
 * - `call`: sent to a caller node. Input: `{ to, kind }`, where `to` is the dependency instance to call and `kind` is `good`,
 *   or `bad` for a client error (as with HTTP 4xx). Output: defined by the target.
 */

import type { Generator } from '../harness/core/generators/generator.ts';
import { openLoop } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { NodeId } from '../harness/core/model/types.ts';
import { numberOption, stringOption } from './lib/options.ts';

export interface CallsOptions {
  /** The role of the nodes that receive the operations. Default: `caller`. */
  readonly from?: string;
  /** The role of the instances that they call. Default: `dependency`. */
  readonly to?: string;
  /** The share of calls that are client errors, from 0 to 1. Default: 0. */
  readonly badShare?: number;
}

export const calls = defineWorkload({
  name: 'calls',
  about: 'Sends calls at random times, regardless of response times (open loop).',
  generator: (plan) => openLoop(plan.rate, callOperations(plan)),
  routedBy: 'to',
  checkers: () => [],
});

/** An endless, unpaced stream of calls. */
function callOperations(plan: WorkloadPlan): Generator {
  const callers = nodesOf(plan, stringOption(plan.options, 'from', 'caller'));
  const instances = nodesOf(plan, stringOption(plan.options, 'to', 'dependency'));
  const badShare = numberOption(plan.options, 'badShare', 0);
  const generator: Generator = {
    next: ({ random, free }) => ({
      kind: 'invoke',
      invocation: {
        action: 'call',
        input: { to: random.pick(instances), kind: random.chance(badShare) ? 'bad' : 'good' },
        node: random.pick(callers),
      },
      thread: random.pick(free),
      next: generator,
    }),
  };
  return generator;
}

/** The nodes that have the role, or all nodes if none has it, so that targets without roles work too. */
export function nodesOf(plan: WorkloadPlan, role: string): readonly NodeId[] {
  const found = plan.nodes.filter((node) => plan.roles[node] === role);
  // A service's nodes with the role `behind`, such as its database, take no requests.
  return found.length > 0 ? found : plan.nodes.filter((node) => plan.roles[node] !== 'behind');
}
