/**
 * A manual failover: promotes the most advanced standby, and later rejoins the old primary as a standby. An old primary
 * that is only isolated keeps serving its clients.
 *
 * Options:
 * - `by`: `cut` isolates the primary and `kill` kills it. Default: `cut`.
 * - `lagMs`: how far the standbys lag when the primary is killed. Default: 1,000 ms.
 * - `afterMs`: the delay before the promotion. Default: 1,500 ms.
 * - `patienceMs`: how long to wait for a primary. Default: 2,000 ms.
 */
import type { ActiveFault, FaultContext } from '#harness/core/faults/cluster';
import { defineNemesis, milliseconds, seconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import { separate } from '#nemeses/network/grudge';
import { choiceOption, numberOption } from '#nemeses/options';
import { findPrimary } from '#nemeses/select-nodes';

export const failover = defineNemesis({
  name: 'promote-standby',
  about: 'isolates or kills the primary, promotes the most advanced standby, and rejoins the old primary as a standby',
  needs: ['cut', 'kill', 'control'],
  options: ['by', 'afterMs', 'lagMs', 'patienceMs'],
  async inject(context, options) {
    const { cluster } = context;
    const by = choiceOption(options, 'by', ['cut', 'kill'], 'cut');
    if (cluster.world !== 'docker') {
      context.skip('cannot promote here: a standby exists only in the docker world');
      return undefined;
    }
    const primary = await findPrimary(context, options);
    if (primary === undefined) return undefined;
    const others = cluster.nodes.filter((node) => node !== primary);
    context.record([primary], `${primary} ${by === 'cut' ? 'isolated' : 'killed'}, and a standby promoted`);
    const cut = (): Promise<ActiveFault> =>
      context.inflict(cluster.inject({ kind: 'cut', grudge: separate([[primary], others]) }));
    const kill = async (): Promise<ActiveFault> => {
      // Only the primary has counted the packets that it could not send, and its counters end with it.
      await cluster.links?.();
      return context.inflict(cluster.inject({ kind: 'kill', nodes: [primary] }));
    };
    const link = await cut();
    if (by === 'kill') await cluster.sleep(milliseconds(numberOption(options, 'lagMs', 1000)));
    const killed = by === 'kill' ? await kill() : undefined;
    if (killed !== undefined) await link.heal();
    await cluster.sleep(milliseconds(numberOption(options, 'afterMs', 1500)));
    const next = await mostAdvanced(context, others);
    await context.inflict(cluster.inject({ kind: 'control', node: next, command: { promote: true }, undo: {} }));
    return async () => {
      // Stop the old primary before healing the network. Otherwise standbys could follow it and acknowledge writes that
      // are later discarded.
      const down = killed ?? (await kill());
      await link.heal();
      await down.heal();
    };
  },
});

/** Waits for the position of every standby, because promoting a lagging one would discard acknowledged transactions. */
async function mostAdvanced({ cluster }: FaultContext, standbys: readonly NodeId[]): Promise<NodeId> {
  const deadline = cluster.now() + positionTimeout;
  while (cluster.now() < deadline) {
    const reported = await Promise.all(
      standbys.map(async (node) => {
        const state = (await cluster.inspect(node))?.state as { readonly position: number } | undefined;
        return { node, position: state?.position ?? Number.NaN };
      }),
    );
    const [first] = reported.toSorted((a, b) => b.position - a.position);
    if (first !== undefined && reported.every(({ position }) => Number.isFinite(position))) return first.node;
    await cluster.sleep(milliseconds(100));
  }
  throw new Error('no standby was promoted, because some did not report their WAL position');
}

const positionTimeout = seconds(15);
