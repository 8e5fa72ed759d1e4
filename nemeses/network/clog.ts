/** Faults that queue packets and later deliver them in a burst. No packet is lost. */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { durationOption } from '../options.ts';
import {
  awaitOnHeal,
  candidates,
  selectionOptions,
  selectNodes,
  skipUnknownRole,
  validateTarget,
} from '../select-nodes.ts';
import { linkOptions, selectLink, validateLink } from './between.ts';
import { mute } from './grudge.ts';

/**
 * Queues everything that the selected nodes send to other nodes until the fault ends.
 *
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `direction`: With `between`: `requests` (packets from the first name to the second), `replies` or `both`. Default: `both`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const clog = defineNemesis({
  name: 'clog',
  about: 'queues the packets that nodes send, then delivers them in a burst',
  needs: ['hold'],
  options: [...linkOptions, ...selectionOptions],
  validate(options, topology) {
    validateLink(options, topology);
    validateTarget(options, topology);
  },
  async inject(context, options) {
    const { cluster } = context;
    if (options.between !== undefined) {
      const link = await selectLink(context, 'clog', options);
      link?.record('packets queued');
      await link?.inflict({ kind: 'hold', grudge: link.grudge });
      return undefined;
    }
    if (skipSingleNode(context)) return undefined;
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `packets from ${nodes.join(' ')} queued`);
    for (const node of nodes)
      await context.inflict(cluster.inject({ kind: 'hold', grudge: mute(node, cluster.nodes) }));
    return undefined;
  },
});

/**
 * FoundationDB's swizzle: clogs a random subset of nodes one by one, then unclogs them in random order.
 *
 * - `everyMs`: Time between steps, in milliseconds. Default: 100.
 * - `role`: Only pick nodes with this role. Default: any role.
 */
export const swizzle = defineNemesis({
  name: 'swizzle',
  about: 'clogs random nodes one by one, then unclogs them in random order',
  needs: ['hold'],
  options: ['everyMs', 'role'],
  async inject(context, options) {
    if (skipSingleNode(context)) return undefined;
    const { random } = context;
    if (skipUnknownRole(context, options)) return undefined;
    const all = candidates(context.cluster, options);
    const chosen = random.shuffle(all).slice(0, random.int(1, all.length));
    const order = random.shuffle(chosen);
    context.record(chosen, `clogged ${chosen.join(' ')}, then unclogged ${order.join(' ')}`);
    return awaitOnHeal(holdAndRelease(context, chosen, order, durationOption(options, 'everyMs', 100)));
  },
});

export function skipSingleNode({ cluster, skip }: FaultContext): boolean {
  if (cluster.nodes.length > 1) return false;
  skip('a single node has no links to other nodes');
  return true;
}

async function holdAndRelease(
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
