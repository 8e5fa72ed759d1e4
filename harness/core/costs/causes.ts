/** Says what kind of fault has hit which role. */

import { minBy, union } from 'es-toolkit';
import { hookFault } from '../model/steps.ts';
import type { Fault, History, Nanos, NodeId, Observation } from '../model/types.ts';
import type { NodeGroup } from '../search/groups.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';
import { lastWhile } from '../util/sorted.ts';
import type { Cause, CostView, FaultClass, HitRole } from './model.ts';

export interface Topology {
  readonly nodes: readonly NodeId[];
  /** The first keeps the data. Empty if the service has only one. */
  readonly groups: readonly Pick<NodeGroup, 'name' | 'nodes'>[];
  leaderAt(at: Nanos): NodeId | undefined;
}

const classes: Readonly<Record<Exclude<FaultClass, 'machine'>, readonly string[]>> = {
  crash: ['kill', 'power', 'stop', 'wipe', 'bit-flip', 'cut-short', 'torn-write', 'crash-point', 'kill-process'],
  network: ['partition', 'slow', 'loss', 'reorder', 'bandwidth', 'clog', 'drip', 'stall', 'reset', 'dns'],
  hook: [hookFault],
};

export const classOf = ({ nemesis }: Fault): FaultClass =>
  (['crash', 'network', 'hook'] as const).find((name) => classes[name].includes(nemesis)) ?? 'machine';

/** A partition hits its smaller side. */
export const nodesHitBy = ({ sides = [], nodes }: Fault): readonly NodeId[] =>
  minBy(sides, ({ length }) => length) ?? nodes;

/** A step takes several nodes away one after another, within this time. */
const sameStep: Nanos = 100e6;

/** @param faults those of one incident, earliest first */
export function causeOf(faults: readonly [Fault, ...Fault[]], topology: Topology): Cause {
  const [first] = faults;
  if (faults.every((fault) => fault.nemesis === hookFault && fault.options.action === first.options.action))
    return { kind: 'hook', action: String(first.options.action) };
  if (faults.every((fault) => kindOf(fault) === kindOf(first) && fault.from - first.from <= sameStep)) {
    const nodes = faults.map(nodesHitBy).reduce((all, own) => union(all, own));
    return { kind: 'fault', nemesis: kindOf(first), ...placeOf(nodes, first.from, topology) };
  }
  const hitsLeader = faults.some((fault) => {
    const leader = topology.leaderAt(fault.from);
    const isAimed = classOf(fault) === 'crash' || nodesHitBy(fault).length < topology.nodes.length;
    return fault.nemesis !== hookFault && isAimed && leader !== undefined && nodesHitBy(fault).includes(leader);
  });
  return { kind: 'overlap', classes: [...new Set(faults.map(classOf))].sort(), hitsLeader };
}

/** A partition without sides cuts only some links, or one direction. */
const kindOf = ({ nemesis, sides }: Fault): string =>
  nemesis === 'partition' && sides === undefined ? 'partial-partition' : nemesis;

function placeOf(
  hit: readonly NodeId[],
  at: Nanos,
  { nodes, groups, leaderAt }: Topology,
): { readonly role: HitRole; readonly group?: string } {
  const isSingle = hit.length === 1;
  if (hit.length === 0) return { role: 'none' };
  if (nodes.every((node) => hit.includes(node))) return { role: nodes.length === 1 ? 'node' : 'all' };
  const leader = leaderAt(at);
  if (leader !== undefined && hit.includes(leader)) return { role: isSingle ? 'leader' : 'leader-and-others' };
  const own = groups.find((group) => hit.every((node) => group.nodes.includes(node)));
  if (leader !== undefined && own === groups[0]) return { role: isSingle ? 'follower' : 'followers' };
  return { role: isSingle ? 'node' : 'nodes', ...defined({ group: own?.name }) };
}

export function leadersIn(history: History, { primariesIn }: CostView): Topology['leaderAt'] {
  const primaries = primariesIn?.(history);
  if (primaries !== undefined) return (time) => lastWhile(primaries, ({ at }) => at <= time)?.node;
  const byNode = groupsOf(history.observations, ({ node }) => node);
  return (time) => {
    const latest = byNode.flatMap((samples) => lastWhile(samples, ({ at }) => at <= time) ?? []);
    return latest.filter(({ leads }) => leads !== undefined).sort(byClaim)[0]?.node;
  };
}

/** A node that is cut off or down may still claim to lead. */
const byClaim = (a: Observation, b: Observation): number => (b.leads?.term ?? 0) - (a.leads?.term ?? 0) || b.at - a.at;
