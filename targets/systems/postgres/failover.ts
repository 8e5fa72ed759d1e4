/**
 * What an operator does when the primary is gone: he promotes the standby that has received most, and later takes the old primary back
 * as a standby. While it is only cut off, the old primary serves its clients on.
 *
 * Options: `by`: `cut` (the default) or `kill`; `lagMs` (1000): by so much the standbys are behind when it is killed; `afterMs` (1500): how
 * long it then takes until one is promoted.
 */
import type { ActiveFault, FaultContext } from '../../../harness/core/faults/cluster.ts';
import { defineNemesis, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { findPrimary } from '../../../nemeses/aim.ts';
import { apart } from '../../../nemeses/network/grudge.ts';
import { choiceOption, numberOption } from '../../../nemeses/options.ts';

export const failover = defineNemesis({
  name: 'promote-standby',
  about:
    'cuts the primary off or kills it, promotes the standby that has received most, and takes the old primary back as a standby',
  needs: ['cut', 'kill', 'control'],
  options: ['by', 'afterMs', 'lagMs', 'patienceMs'],
  async inject(context, options) {
    const { cluster } = context;
    const by = choiceOption(options, 'by', ['cut', 'kill'], 'cut');
    if (cluster.world !== 'docker') {
      context.skip('cannot promote here: there are no real servers');
      return undefined;
    }
    const primary = await findPrimary(context, options);
    if (primary === undefined) return undefined;
    const others = cluster.nodes.filter((node) => node !== primary);
    context.record([primary], `${primary} ${by === 'cut' ? 'cut off' : 'killed'}, and a standby promoted`);
    const cut = (): Promise<ActiveFault> =>
      context.inflict(cluster.inject({ kind: 'cut', grudge: apart([[primary], others]) }));
    const kill = (): Promise<ActiveFault> => context.inflict(cluster.inject({ kind: 'kill', nodes: [primary] }));
    const link = await cut();
    if (by === 'kill') await cluster.sleep(milliseconds(numberOption(options, 'lagMs', 1000)));
    const killed = by === 'kill' ? await kill() : undefined;
    if (killed !== undefined) await link.heal();
    await cluster.sleep(milliseconds(numberOption(options, 'afterMs', 1500)));
    const next = await furthest(context, others);
    await context.inflict(cluster.inject({ kind: 'control', node: next, command: { promote: true }, undo: {} }));
    return async () => {
      // It must not be heard before it has ended: standbys could follow it, and acknowledge what is then thrown away.
      const down = killed ?? (await kill());
      await link.heal();
      await down.heal();
    };
  },
});

/** All are asked, however long that takes: with another one than the furthest, acknowledged transactions would be thrown away. */
async function furthest({ cluster }: FaultContext, standbys: readonly NodeId[]): Promise<NodeId> {
  const deadline = cluster.now() + patience;
  while (cluster.now() < deadline) {
    const seen = await Promise.all(
      standbys.map(async (node) => {
        const state = (await cluster.inspect(node))?.state as { readonly position: number } | undefined;
        return { node, position: state?.position ?? Number.NaN };
      }),
    );
    const [first] = seen.toSorted((a, b) => b.position - a.position);
    if (first !== undefined && seen.every(({ position }) => Number.isFinite(position))) return first.node;
    await cluster.sleep(milliseconds(100));
  }
  throw new Error('not every standby said how far it is, so none was promoted');
}

const patience = seconds(15);
