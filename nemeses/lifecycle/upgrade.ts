/**
 * A rolling upgrade under load. Restarts one node at a time from another image, keeping its data. In between, the cluster
 * runs mixed versions. When the fault has ended and every node is upgraded, rolls back in reverse order. If the load ends
 * before the last node is upgraded, the run is inconclusive.
 *
 * - `image`: The new images by service, or one image as for `--image`. Without it, the fault is skipped. Default: none.
 * - `betweenMs`: Time between an upgraded node responding and the next step, in milliseconds. Default: 1,000.
 * - `role`: Only upgrade nodes with this role. Default: any role.
 * - `back`: `no` skips the rollback, for systems that cannot read a newer version's data. Default: `yes`.
 *
 * @example
 * { nemesis: 'upgrade', first: '1s', lasts: '20s', options: { image: { api: 'shop:1.5', worker: 'shop:1.5' } } }
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import { upgradePlan } from '../../harness/core/faults/upgrade-plan.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Evidence, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption } from '../options.ts';
import { awaitOnHeal } from '../select-nodes.ts';

export const upgrade = defineNemesis({
  name: 'upgrade',
  about: 'performs a rolling upgrade to another image, then rolls it back',
  needs: ['upgrade'],
  options: ['image', 'betweenMs', 'role', 'back'],
  async inject(context, options) {
    const { cluster } = context;
    const isKept = choiceOption(options, 'back', ['yes', 'no'], 'yes') === 'no';
    const between = durationOption(options, 'betweenMs', 1000);
    const current = cluster.images ?? Object.fromEntries(cluster.nodes.map((node) => [node, '']));
    const plan = upgradePlan(options, current, cluster.roles);
    if (plan === undefined || plan.size === 0) {
      const noImage = 'the `image` option is required, for example {"image": "store:2.0"}';
      if (plan === undefined) context.skip(noImage);
      else context.skip(`no node has the role ${JSON.stringify(options.role)}`, 'role');
      return undefined;
    }
    const nodes = context.random.shuffle(cluster.nodes.filter((node) => plan.has(node)));
    const groups = [...new Set(plan.values())].map(
      (image) => `${nodes.filter((node) => plan.get(node) === image).join(' ')} to ${image}`,
    );
    context.record(nodes, `${groups.join(', ')}, one at a time`);
    const move = async (node: NodeId): Promise<boolean> => {
      const fault = cluster.inject({ kind: 'upgrade', nodes: [node], image: plan.get(node) as string, isKept });
      return (await context.inflict(fault)).evidence.took;
    };
    const start = cluster.now();
    // Upgrade the first node before returning, to provide the fault's evidence.
    if (!(await move(nodes[0] as NodeId))) return undefined;
    return awaitOnHeal(roll(context, { nodes, between, start, move }));
  },
});

interface Rollout {
  readonly nodes: readonly NodeId[];
  readonly between: Nanos;
  readonly start: Nanos;
  /** False if the node did not come up. Its evidence then makes the run inconclusive, and the rollout stops. */
  move(node: NodeId): Promise<boolean>;
}

const pollInterval: Nanos = 20_000_000;
/** How long an upgraded node may stay unresponsive after the fault has ended. */
const responseLimit: Nanos = 30_000_000_000;

/** Upgrades the remaining nodes, each after the previous one has been up for `between`. This may outlast the fault. */
async function roll(context: FaultContext, { nodes, between, start, move }: Rollout): Promise<void> {
  const { cluster, over, isLoadOver = over } = context;
  const giveUp = async (done: number, why: string): Promise<void> => {
    const evidence: Evidence = { took: false, how: `only ${done} of ${nodes.length} nodes were upgraded ${why}` };
    await context.inflict(Promise.resolve({ evidence, heal: async () => ({ took: true, how: 'nothing to undo' }) }));
  };
  for (const [index, node] of nodes.entries()) {
    if (index > 0 && !(await move(node))) return;
    const movedAt = cluster.now();
    while (!isLoadOver() && (await cluster.inspect(node)) === undefined) {
      if (over() && cluster.now() - movedAt > responseLimit) {
        return giveUp(index, `and responded: ${node} did not respond on its new image; check its log`);
      }
      await cluster.sleep(pollInterval);
    }
    // A node that came up after the load had ended served none of it.
    if (isLoadOver()) return giveUp(index, loadEnded((cluster.now() - start) / (index + 1), nodes.length));
    await cluster.sleep(between);
    if (isLoadOver() && index + 1 < nodes.length) {
      return giveUp(index + 1, loadEnded((cluster.now() - start) / (index + 1), nodes.length));
    }
  }
}

const loadEnded = (perNode: Nanos, count: number): string =>
  `before the load ended. Each took about ${formatDuration(perNode)}: increase --duration to leave the upgrade ` +
  `${formatDuration(perNode * count)} or more, or make the nodes exit promptly on SIGTERM`;
