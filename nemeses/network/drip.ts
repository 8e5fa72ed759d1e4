/**
 * Queues everything that a node receives from the others. When the fault ends, the node gets it in slices, one link ahead of another.
 * So it can learn old news from one peer before it learns the latest from the next. No packet is lost, and each link keeps its order.
 *
 * - `slices`: Number of slices, after which the rest is delivered at once. Default: 16.
 * - `sliceMs`: A slice has the packets of one link that arrived within a random time up to this, in milliseconds. Default: 200.
 * - `everyMs`: Time between slices, in milliseconds. Default: 20.
 * - `earlySlices`: Number of slices to deliver when the fault begins, so that the queues also catch the replies to the node's answers. Default: 2.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { assert } from '../../harness/core/util/errors.ts';
import { durationOption, numberOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';
import { skipSingleNode } from './clog.ts';

/** The chances that the next slice comes from another link. With a small one, a link gets far ahead. */
const switchShares = [0.15, 0.3];

export const drip = defineNemesis({
  name: 'drip',
  about: 'queues the packets that a node receives, then delivers them in slices, one link ahead of another',
  needs: ['hold'],
  options: ['slices', 'sliceMs', 'everyMs', 'earlySlices', ...selectionOptions],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster, random } = context;
    const slices = numberOption(options, 'slices', 16);
    const earlySlices = numberOption(options, 'earlySlices', 2);
    const longestSlice = durationOption(options, 'sliceMs', 200);
    const every = durationOption(options, 'everyMs', 20);
    const isSkipped = skipSingleNode(context);
    if (isSkipped) return undefined;
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const grudge = new Map(nodes.map((node) => [node, cluster.nodes.filter((other) => other !== node)]));
    const links = [...grudge].flatMap(([to, peers]) => peers.map((from) => ({ from, to })));
    context.record(nodes, `packets to ${nodes.join(' ')} queued, then delivered in slices`);
    const holding = cluster.inject({ kind: 'hold', grudge, isAtReceiver: true });
    await context.inflict(holding);
    const { release } = await holding;
    assert(release !== undefined, 'a hold can release a part of its packets');

    const switchShare = random.pick(switchShares);
    const deliver = async (count: number): Promise<void> => {
      let link = random.pick(links);
      for (let slice = 0; slice < count; slice++) {
        await cluster.sleep(every);
        await release(link.from, link.to, Math.round(random.unit() * longestSlice));
        const others = links.filter((other) => other !== link);
        if (others.length === 0) continue;
        const switches = random.chance(switchShare);
        if (switches) link = random.pick(others);
      }
    };
    await deliver(earlySlices);
    return () => deliver(slices);
  },
});
