/** What the moves share that leave a node running on a machine that fails. */

import type { JsonObject, Nanos, NodeId } from '#harness/core/model/types';
import type { Disruption } from '../../play/disruptions.ts';
import type { MoveContext } from '../../play/state.ts';
import { nameOf } from '../../play/words.ts';
import { canLeave } from '../parts/outages.ts';
import { nodesToStop } from '../parts/stops.ts';

export interface Impairment extends Pick<Disruption, 'nemesis'> {
  /** Default: the node counts as away. */
  readonly kind?: 'links';
  readonly options?: JsonObject;
  /** The node may exit because of it until this long after the heal, and is then started again. Default: it may not. */
  readonly exitsWithin?: Nanos;
  /** @param name such as "the leader n1" */
  begins(name: string): string;
  ends(node: NodeId): string;
}

/** The step's nodes that have no other fault, and that this nemesis could take away. Without replicas, roles name no node. */
export function targetsOf({ round, search, step, nodes, random }: MoveContext, by: 'pause' | 'kill'): NodeId[] {
  const hasRoles = search.generation.replicas !== undefined || step.node !== undefined;
  const candidates = hasRoles ? nodes : random.shuffle(nodesToStop(search, search.generation)).slice(0, 1);
  const mayCrash = search.generation.replicas?.crashes().includes('kill') ?? true;
  if (by === 'kill' && !mayCrash) return [];
  return candidates.filter((node) => round.disruptions.at(node).length === 0 && canLeave(round, node, by));
}

/** Resolves to whether the fault was injected. */
export async function impair(
  { round, search, tell }: MoveContext,
  target: NodeId,
  impairment: Impairment,
): Promise<boolean> {
  const { nemesis, kind = 'outage', options, exitsWithin, begins, ends } = impairment;
  const fault = await search.tryInject(nemesis, { ...options, target });
  if (fault === undefined) return false;
  tell(begins(nameOf(search, [target])));
  async function heal(): Promise<void> {
    await fault?.heal();
    if (exitsWithin === undefined) return;
    await search.sleep(exitsWithin);
    await search.cluster.restart([target]);
  }
  round.disruptions.add({ kind, nemesis, nodes: [target], end: ends(target), heal });
  return true;
}
