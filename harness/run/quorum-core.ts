/**
 * The fault behind `Scenario.liveness`: of the nodes that a majority can do without some are killed and some are cut off
 * from everybody, for good; so a majority is left that can reach each other, and has no excuse.
 *
 * It is in no registry. It says nothing of a target when it hits in the midst of other faults, which
 * is why only the interpreter hits it, and heals all others.
 */
import type { Nemesis } from '../core/faults/cluster.ts';
import { coreFault, type NodeId } from '../core/model/types.ts';

export const quorumCore: Nemesis = {
  name: coreFault,
  about: 'leaves a majority of the nodes in peace, and all others down or cut off',
  needs: ['kill', 'cut'],
  async inject({ cluster, random, record, inflict, skip }) {
    const { nodes, administration } = cluster;
    const members = administration?.members() ?? nodes;
    // Whoever is away will be on its way back: whichever members there are until then, a majority of them is left.
    const steady = administration?.settled().filter((node) => members.includes(node)) ?? nodes;
    const spared = Math.floor((steady.length - 1) / 2);
    const rest = new Set<NodeId>();
    while (rest.size < spared) rest.add(random.pick(steady));
    if (rest.size === 0) {
      skip(`a majority of ${steady.join(', ')} is all of them`);
      return undefined;
    }
    const core = nodes.filter((node) => !rest.has(node));
    const dead = [...rest].filter(() => random.chance(0.5));
    const away = [...rest].filter((node) => !dead.includes(node));
    const parts = [...dead.map((node) => `${node} is down`), ...away.map((node) => `${node} is cut off`)];
    record([...rest], `${parts.join(', ')} for good; ${core.join(', ')} must serve`);
    if (dead.length > 0) await inflict(cluster.inject({ kind: 'kill', nodes: dead }));
    if (away.length > 0) {
      const others = (node: NodeId): NodeId[] => nodes.filter((other) => other !== node);
      const grudge = new Map(nodes.map((node) => [node, away.includes(node) ? others(node) : away] as const));
      await inflict(cluster.inject({ kind: 'cut', grudge }));
    }
    return undefined;
  },
};
