/**
 * Sends measurements slightly out of order, a few of them late. Actions: `event` (input: `{ at, amount }`, with the
 * event time in milliseconds) and a final `windows` (output: `[start, sum]` for each window in the sink).
 */

import type { Generator } from '../../../../harness/core/generators/generator.ts';
import { stagger, transform } from '../../../../harness/core/generators/generators.ts';
import { defineWorkload } from '../../../../harness/core/model/define.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';
import { defined } from '../../../../harness/core/util/defined.ts';
import { nodesOf } from '../../../../workloads/calls.ts';
import { finalReads } from '../../../../workloads/lib/keys.ts';
import { windows } from '../checkers/windows.ts';

export const measurements = defineWorkload({
  name: 'measurements',
  about: 'sends timestamped events that are summed in event-time windows; each must count once',
  generator: (plan) => stagger(plan.rate, eventsAt(nodesOf(plan, 'source'))),
  final: (plan) =>
    transform(
      ({ node }) => ({ action: 'windows', input: null, ...defined({ node }) }),
      finalReads(plan, { live: 1, operationsPerKey: Number.POSITIVE_INFINITY, total: 1 }, nodesOf(plan, 'sink')),
    ),
  checkers: () => [windows()],
});

const eventsAt = (sources: readonly NodeId[]): Generator => ({
  next({ now, random, free }) {
    const age = random.chance(0.03) ? random.int(400, 1500) : random.int(0, 150);
    const input = { at: Math.max(0, Math.round(now / 1e6) - age), amount: random.int(1, 9) };
    return {
      kind: 'invoke',
      invocation: { action: 'event', input, node: random.pick(sources) },
      thread: random.pick(free),
      next: eventsAt(sources),
    };
  },
});
