/** What moves share to take nodes away, and to bring them back. */

import type { JsonObject, NodeId } from '#harness/core/model/types';
import { aimedAt, canInject } from '../../faults.ts';
import { type Disruption, isImpairment } from '../../play/disruptions.ts';
import type { MoveContext, PlayState, RoundState } from '../../play/state.ts';

/** Cuts the nodes off from the others, but not from each other. */
export const cutOff = (round: RoundState, side: readonly NodeId[]): Promise<Disruption[]> =>
  beginOutage(round, side, 'partition', { side });

export async function takeAway(round: RoundState, nodes: readonly NodeId[], by: string): Promise<Disruption[]> {
  const outages = await Promise.all(nodes.map((node) => beginOutage(round, [node], by, aimedAt(by, node))));
  return outages.flat();
}

async function beginOutage(
  round: RoundState,
  nodes: readonly NodeId[],
  nemesis: string,
  options: JsonObject,
): Promise<Disruption[]> {
  const { search, disruptions } = round;
  const fault = await search.tryInject(nemesis, (nemesis === 'partition' && sparingGateways(search, nodes)) || options);
  if (fault === undefined) return [];
  if (nemesis !== 'partition') nodes.forEach(search.leaders.forget);
  const heal = async (): Promise<void> => {
    // A node could not start on a disk that hangs, or without CPU time.
    const hangs = nodes.flatMap((node) => disruptions.at(node)).filter((one) => isImpairment(one.nemesis));
    if (isCrash(nemesis) && hangs.length > 0) await disruptions.end(hangs);
    await fault.heal();
    readBeforeCatchUp(round, nodes);
  };
  const outage: Disruption = { kind: 'outage', nemesis, nodes, heal };
  disruptions.add(outage);
  return [outage];
}

/** Clients reach a primary that is cut off. Behind gateways, they do so only if those keep their links to it, so half the time they do. */
function sparingGateways(
  { generation: { replicas }, random }: PlayState,
  side: readonly NodeId[],
): JsonObject | undefined {
  const neutral = replicas?.gateways?.filter((node) => !side.includes(node)) ?? [];
  const hasPrimary = side.some((node) => node === replicas?.primary?.());
  return hasPrimary && neutral.length > 0 && random.chance(0.5) ? { side, neutral } : undefined;
}

/** Asks the nodes that have just returned for the newest write, if followers serve reads. They have not had time to catch up. */
function readBeforeCatchUp({ search, load }: RoundState, nodes: readonly NodeId[]): void {
  const { replicas } = search.generation;
  if (!replicas?.electsLeader || !search.allServeReads) return;
  for (const node of replicas.readers.filter((reader) => nodes.includes(reader))) load.track(replicas.readNewest(node));
}

/**
 * Heals the given disruptions. If others remain, it waits at most twice `reactsWithin`, because a node may not become
 * ready without a majority.
 */
export async function endDisruptions(round: RoundState, ending: readonly Disruption[]): Promise<void> {
  const { search, disruptions, load } = round;
  const healing = disruptions.end(ending);
  if (disruptions.active.length === 0) return healing;
  load.track(healing);
  await Promise.race([healing, search.sleep(2 * search.generation.reactsWithin)]);
}

export const isCrash = (nemesis: string): boolean => ['kill', 'power', 'stop'].includes(nemesis);

const isAllowed = ({ generation }: PlayState, node: NodeId, by: string, isAlone = true): boolean =>
  generation.replicas?.allows?.(node, by, isAlone) ?? true;

/** Those of the nodes that the nemesis can take away at the same time. */
export const leavingTogether = (round: RoundState, nodes: readonly NodeId[], by: string): NodeId[] =>
  nodes.filter((node) => canLeave(round, node, by) && isAllowed(round.search, node, by, nodes.length === 1));

/** Whether the nemesis can take the node away now. A process takes only one pause or crash at a time. */
export function canLeave({ search, disruptions, removals }: RoundState, node: NodeId, by: string): boolean {
  if (!isAllowed(search, node, by)) return false;
  if (removals.some((removal) => removal.node === node && removal.down !== undefined)) return false;
  if (by === 'partition')
    return !disruptions.away.includes(node) && !disruptions.at(node).some(({ nemesis }) => isCrash(nemesis));
  return disruptions.at(node).every(({ nemesis }) => nemesis !== 'pause' && !isCrash(nemesis));
}

/**
 * Returns `by` if that nemesis is allowed now, and otherwise `kill` or `pause`. The promises may have changed since the
 * step was stored, or may depend on earlier faults.
 */
export function allowedNemesis({ search, step, nodes }: MoveContext, by: string): string {
  if (!isCrash(by) || step.role === 'backend') return by;
  if (!nodes.some((node) => isAllowed(search, node, by))) return 'pause';
  const crashes = search.generation.replicas?.crashes() ?? [];
  // A node that does not stop in time is killed.
  if (by === 'stop' && crashes.includes('kill') && canInject(search, by)) return by;
  return [by, 'kill'].find((crash) => crashes.includes(crash) && canInject(search, crash)) ?? 'pause';
}

export const mayLoseLinks = (search: PlayState, node: NodeId): boolean => isAllowed(search, node, 'partition');

export const undisturbedNode = ({ round, search, nodes }: MoveContext): NodeId | undefined =>
  nodes.find((node) => round.disruptions.at(node).length === 0 && mayLoseLinks(search, node));
