/**
 * A rolling upgrade under load: one node after the other is stopped and started on another image, with its data, and at the end
 * they go back one by one. In between versions are mixed, while other faults may go on.
 *
 * Options: `image`; `betweenMs` (1000), how long one version waits for the next node to change; `role`; `back` (`yes`; `no`: they stay on it,
 * for systems that cannot read what a later version wrote).
 */
import type { ActiveFault, FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { candidates, endOf } from '../aim.ts';
import { choiceOption, durationOption, stringOption } from '../options.ts';

export const upgrade = defineNemesis({
  name: 'upgrade',
  about: 'moves one node after the other to another image, with its data, and back at the end',
  needs: ['upgrade'],
  options: ['image', 'betweenMs', 'role', 'back'],
  async inject(context, options) {
    const image = stringOption(options, 'image', '');
    if (image === '') {
      context.skip(
        'nobody said to which image: {"nemesis": "upgrade", "options": {"image": "store:2.0"}, "lasts": "5s"}',
      );
      return undefined;
    }
    const isKept = choiceOption(options, 'back', ['yes', 'no'], 'yes') === 'no';
    const between = durationOption(options, 'betweenMs', 1000);
    const nodes = context.random.shuffle(candidates(context.cluster, options));
    context.record(nodes, `${nodes.join(' ')} are to move to ${image}, one after the other`);
    const move = (node: NodeId) =>
      context.inflict(context.cluster.inject({ kind: 'upgrade', nodes: [node], image, isKept }));
    // The first one is the proof that it can be done.
    for (const node of nodes.slice(0, 1)) await move(node);
    return endOf(roll(context, nodes, between, move));
  },
});

const pollEvery: Nanos = 20_000_000;

/** From the second on, each when the one before has served for a while. */
async function roll(
  { cluster, over }: FaultContext,
  nodes: readonly NodeId[],
  between: Nanos,
  move: (node: NodeId) => Promise<ActiveFault>,
): Promise<void> {
  for (const [index, node] of nodes.slice(1).entries()) {
    while (!over() && (await cluster.inspect(nodes[index] as NodeId)) === undefined) await cluster.sleep(pollEvery);
    await cluster.sleep(between);
    if (over()) return;
    await move(node);
  }
}
