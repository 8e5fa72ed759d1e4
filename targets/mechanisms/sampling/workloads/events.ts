/**
 * Events of which some are errors, as unevenly as they are in life: more on small nodes than on large ones, more later than at the
 * beginning, and most of all in every fifth (a job that runs by the numbers). Now and then a client asks which share were errors.
 *
 * Actions: `observe` (input: `{ id, isError }`), `estimate` (output: `{ share, parts }`).
 */

import type { Generator } from '../../../../harness/core/generators/generator.ts';
import { openLoop } from '../../../../harness/core/generators/generators.ts';
import { defineWorkload, seconds } from '../../../../harness/core/model/define.ts';
import type { WorkloadPlan } from '../../../../harness/core/model/target.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';

export const events = defineWorkload({
  name: 'events',
  about: 'events of which some are errors, and now and then the question how many were',
  generator: (plan) => openLoop(plan.rate, eventsOf(plan, 1)),
  checkers: () => [],
});

function eventsOf(plan: WorkloadPlan, id: number): Generator {
  const { nodes, duration } = plan;
  return {
    next({ now, random, free }) {
      // Each node has half of what the one before it has.
      const place = nodes.findIndex((_, index) => random.chance(0.6) || index === nodes.length - 1);
      const node = nodes[place] as NodeId;
      const share = 0.5 * (now / duration) + 0.35 * place + (id % 5 === 0 ? 0.4 : 0);
      const isError = random.chance(Math.min(1, share));
      const isQuestion = now > seconds(2) && random.chance(0.01);
      const invocation = isQuestion
        ? { action: 'estimate', input: null, node }
        : { action: 'observe', input: { id, isError }, node };
      return { kind: 'invoke', invocation, thread: random.pick(free), next: eventsOf(plan, id + 1) };
    },
  };
}
