/**
 * A rolling upgrade under load. Restarts one node at a time from another image, keeping its data, and rolls back in
 * reverse order when the fault ends. In between, the cluster runs mixed versions.
 *
 * - `image`: The image to upgrade to. Without it, the fault is skipped. Default: none.
 * - `betweenMs`: Time between an upgraded node responding and the next upgrade, in milliseconds. Default: 1,000.
 * - `role`: Only upgrade nodes with this role. Default: any role.
 * - `back`: `no` skips the rollback, for systems that cannot read a newer version's data. Default: `yes`.
 *
 * @example
 * { nemesis: 'upgrade', first: '1s', lasts: '20s', options: { image: 'store:1.5' } }
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption, stringOption } from '../options.ts';
import { awaitOnHeal, candidates } from '../select-nodes.ts';

export const upgrade = defineNemesis({
  name: 'upgrade',
  about: 'performs a rolling upgrade to another image, then rolls it back',
  needs: ['upgrade'],
  options: ['image', 'betweenMs', 'role', 'back'],
  async inject(context, options) {
    const image = stringOption(options, 'image', '');
    if (image === '') {
      context.skip('the `image` option is required, for example {"image": "store:2.0"}');
      return undefined;
    }
    const isKept = choiceOption(options, 'back', ['yes', 'no'], 'yes') === 'no';
    const between = durationOption(options, 'betweenMs', 1000);
    const nodes = context.random.shuffle(candidates(context.cluster, options));
    context.record(nodes, `${nodes.join(' ')} to ${image}, one at a time`);
    const move = (node: NodeId) =>
      context.inflict(context.cluster.inject({ kind: 'upgrade', nodes: [node], image, isKept }));
    // Upgrade the first node before returning, to provide the fault's evidence.
    for (const node of nodes.slice(0, 1)) await move(node);
    return awaitOnHeal(roll(context, nodes, between, move));
  },
});

const pollInterval: Nanos = 20_000_000;

/** Upgrades the remaining nodes, each after the previous one has been up for `between`. */
async function roll(
  { cluster, over }: FaultContext,
  nodes: readonly NodeId[],
  between: Nanos,
  move: (node: NodeId) => Promise<ActiveFault>,
): Promise<void> {
  for (const [index, node] of nodes.slice(1).entries()) {
    while (!over() && (await cluster.inspect(nodes[index] as NodeId)) === undefined) await cluster.sleep(pollInterval);
    await cluster.sleep(between);
    if (over()) return;
    await move(node);
  }
}
