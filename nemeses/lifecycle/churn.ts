/**
 * Kills and restarts random nodes continuously, so that elections and recoveries overlap. Only one node is down at a
 * time.
 *
 * - `downMs`: How long each node stays down, in milliseconds. Default: 200.
 * - `everyMs`: Time from one restart to the next kill, in milliseconds. Default: 500.
 * - `role`: Only pick nodes with this role. Default: any role.
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { durationOption } from '../options.ts';
import { awaitOnHeal, candidates, skipUnknownRole } from '../select-nodes.ts';

export const churn = defineNemesis({
  name: 'churn',
  about: 'repeatedly kills and restarts random nodes, one at a time',
  needs: ['kill'],
  options: ['downMs', 'everyMs', 'role'],
  async inject(context, options) {
    if (skipUnknownRole(context, options)) return undefined;
    const nodes = candidates(context.cluster, options);
    const down = durationOption(options, 'downMs', 200);
    const every = durationOption(options, 'everyMs', 500);
    context.record(nodes, `${nodes.join(' ')} restarted one at a time, down for ${formatDuration(down)} each`);
    return awaitOnHeal(restart(context, nodes, down, every));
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
