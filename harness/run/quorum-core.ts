/**
 * The fault behind `Scenario.liveness`. It permanently kills or isolates a minority of the nodes, leaving a connected majority
 * that must make progress.
 *
 * It is in no registry, because it proves nothing while other faults are active. Only the interpreter injects it, after ending
 * all others.
 */
import type { Nemesis } from '../core/faults/cluster.ts';
import { coreFault, type NodeId } from '../core/model/types.ts';

export const quorumCore: Nemesis = {
  name: coreFault,
  about: 'kills or isolates a minority of the nodes and leaves the majority healthy',
  needs: ['kill', 'cut'],
  async inject({ cluster, random, record, inflict, skip }) {
    const { nodes, administration } = cluster;
    const members = administration?.members() ?? nodes;
    // Pick only settled members, so that a majority remains however pending membership changes end.
    const steady = administration?.settled().filter((node) => members.includes(node)) ?? nodes;
    const minoritySize = Math.floor((steady.length - 1) / 2);
    const minority = new Set<NodeId>();
    while (minority.size < minoritySize) minority.add(random.pick(steady));
    if (minority.size === 0) {
      skip(`a majority of ${steady.join(', ')} needs every node`);
      return undefined;
    }
    const core = nodes.filter((node) => !minority.has(node));
    const killed = [...minority].filter(() => random.chance(0.5));
    const isolated = [...minority].filter((node) => !killed.includes(node));
    const parts = [...killed.map((node) => `${node} is down`), ...isolated.map((node) => `${node} is cut off`)];
    record([...minority], `${parts.join(', ')} permanently; ${core.join(', ')} must make progress`);
    if (killed.length > 0) await inflict(cluster.inject({ kind: 'kill', nodes: killed }));
    if (isolated.length > 0) {
      const others = (node: NodeId): NodeId[] => nodes.filter((other) => other !== node);
      const grudge = new Map(nodes.map((node) => [node, isolated.includes(node) ? others(node) : isolated] as const));
      await inflict(cluster.inject({ kind: 'cut', grudge }));
    }
    return undefined;
  },
};
