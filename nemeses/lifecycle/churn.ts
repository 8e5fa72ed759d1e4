/**
 * Restarts without end: one random node after the other is killed and started again, so that elections and recoveries meet
 * each other. One at a time: a majority is up throughout.
 *
 * Options: `downMs` (200), `everyMs` (500): from one restart to the next kill; `role`.
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { candidates, endOf } from '../aim.ts';
import { durationOption } from '../options.ts';

export const churn = defineNemesis({
  name: 'churn',
  about: 'kills and restarts one random node after the other',
  needs: ['kill'],
  options: ['downMs', 'everyMs', 'role'],
  async inject(context, options) {
    const nodes = candidates(context.cluster, options);
    const down = durationOption(options, 'downMs', 200);
    const every = durationOption(options, 'everyMs', 500);
    context.record(nodes, `${nodes.join(' ')} restarted one after the other, ${down / 1e6} ms each`);
    return endOf(restart(context, nodes, down, every));
  },
});

async function restart(context: FaultContext, nodes: readonly NodeId[], down: Nanos, every: Nanos): Promise<void> {
  while (!context.over()) {
    const killed = await context.inflict(context.cluster.inject({ kind: 'kill', nodes: [context.random.pick(nodes)] }));
    await context.cluster.sleep(down);
    await killed.heal();
    if (!context.over()) await context.cluster.sleep(every);
  }
}
