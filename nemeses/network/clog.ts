/**
 * Pipes that hold back what they carry, and then let all of it through at once: late messages in a burst, none lost.
 *
 * - `clog`: everything that the chosen nodes send to others, until the end. Options: those of `aim`.
 * - `swizzle` (after FoundationDB): a random subset is clogged one by one, and let go in another order.
 *   Options: `everyMs` (100), `role`.
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { aim, aimOptions, candidates, endOf } from '../aim.ts';
import { durationOption } from '../options.ts';
import { mute } from './grudge.ts';

export const clog = defineNemesis({
  name: 'clog',
  about: 'holds back all that nodes send, and lets it through in a burst at the end',
  needs: ['hold'],
  options: aimOptions,
  async inject(context, options) {
    const { cluster } = context;
    if (isAlone(context)) return undefined;
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `what ${nodes.join(' ')} send is held back`);
    for (const node of nodes)
      await context.inflict(cluster.inject({ kind: 'hold', grudge: mute(node, cluster.nodes) }));
    return undefined;
  },
});

export const swizzle = defineNemesis({
  name: 'swizzle',
  about: 'clogs some nodes one by one and lets them go in another order',
  needs: ['hold'],
  options: ['everyMs', 'role'],
  async inject(context, options) {
    if (isAlone(context)) return undefined;
    const { random } = context;
    const all = candidates(context.cluster, options);
    const chosen = random.shuffle(all).slice(0, random.int(1, all.length));
    const order = random.shuffle(chosen);
    context.record(chosen, `${chosen.join(' ')} clogged in this order, let go in the order ${order.join(' ')}`);
    return endOf(choreography(context, chosen, order, durationOption(options, 'everyMs', 100)));
  },
});

/** Who is alone sends nothing that could be held back. */
function isAlone({ cluster, skip }: FaultContext): boolean {
  if (cluster.nodes.length > 1) return false;
  skip('one node has no network between nodes');
  return true;
}

async function choreography(
  { cluster, inflict, over }: FaultContext,
  chosen: readonly NodeId[],
  order: readonly NodeId[],
  every: number,
): Promise<void> {
  const held = new Map<NodeId, ActiveFault>();
  for (const node of chosen) {
    if (over()) return;
    held.set(node, await inflict(cluster.inject({ kind: 'hold', grudge: mute(node, cluster.nodes) })));
    await cluster.sleep(every);
  }
  for (const node of order) {
    if (over()) return;
    await held.get(node)?.heal();
    await cluster.sleep(every);
  }
}
