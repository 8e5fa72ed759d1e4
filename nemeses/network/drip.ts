/**
 * Queues everything that one node receives from the others. When the fault ends, the node gets it in slices, one link ahead of another.
 * So it can learn old news from one peer before it learns the latest from the next. No packet is lost, and each link keeps its order.
 *
 * - `slices`: Number of slices, after which the rest is delivered at once. Default: 16.
 * - `sliceMs`: A slice has the packets of one link that arrived within a random time up to this, in milliseconds. Default: 200.
 * - `everyMs`: Time between slices, in milliseconds. Default: 20.
 * - `earlySlices`: Number of slices to deliver when the fault begins, so that the queues also catch the replies to the node's answers. Default: 2.
 * - `target`: `random`, `primary`, or a node or service name. Default: `random`.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { durationOption, numberOption } from '../options.ts';
import { selectNodes, validateNode } from '../select-nodes.ts';
import { skipSingleNode } from './clog.ts';

/** The chance that the next slice comes from another link. */
const switchShare = 0.3;

export const drip = defineNemesis({
  name: 'drip',
  about: 'queues the packets that a node receives, then delivers them in slices, one link ahead of another',
  needs: ['hold'],
  options: ['slices', 'sliceMs', 'everyMs', 'earlySlices', 'target', 'patienceMs'],
  validate: (options, topology) => validateNode(options, 'target', topology, ['random', 'primary']),
  async inject(context, options) {
    const { cluster, random } = context;
    const slices = numberOption(options, 'slices', 16);
    const earlySlices = numberOption(options, 'earlySlices', 2);
    const longestSlice = durationOption(options, 'sliceMs', 200);
    const every = durationOption(options, 'everyMs', 20);
    if (skipSingleNode(context)) return undefined;
    const [node] = (await selectNodes(context, options)) ?? [];
    if (node === undefined) return undefined;
    const peers = cluster.nodes.filter((other) => other !== node);
    context.record([node], `packets to ${node} queued, then delivered in slices`);
    const holding = cluster.inject({ kind: 'hold', grudge: new Map([[node, peers]]), isAtReceiver: true });
    await context.inflict(holding);
    const { release } = await holding;
    assert(release !== undefined, 'a hold can release a part of its packets');

    const deliver = async (count: number): Promise<void> => {
      let from = random.pick(peers);
      for (let slice = 0; slice < count; slice++) {
        await cluster.sleep(every);
        await release(from, node, Math.round(random.unit() * longestSlice));
        const others = peers.filter((peer) => peer !== from);
        if (others.length > 0 && random.chance(switchShare)) from = random.pick(others);
      }
    };
    await deliver(earlySlices);
    return () => deliver(slices);
  },
});
