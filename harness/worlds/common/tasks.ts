/**
 * Recognizes one-off tasks, such as a migration, among the nodes of a Compose project. The file does not mark a task unless another
 * service waits for it, so a node that takes no client requests counts as one if it exits with code 0 before the first fault.
 */
import type { ActiveFault, Cluster } from '../../core/faults/cluster.ts';
import { finishedNote } from '../../core/measure/coverage.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { mayFinish } from './helpers.ts';

export interface Tasks {
  /** Call this for every exit. Returns true if it is the end of a task, and so no crash. */
  exited(node: NodeId, setting: Parameters<typeof mayFinish>[0], exit: { code: number; restarts: boolean }): boolean;
  hasFinished(node: NodeId): boolean;
  /** The cluster in which a finished task counts as ready and gets no faults, whose heal would run it again. */
  exemptIn(cluster: Cluster): Cluster;
}

export function createTasks({ target, roles, recorder }: Pick<WorldOptions, 'target' | 'roles' | 'recorder'>): Tasks {
  const finished = new Set<NodeId>();
  // The history has a fault only after its injection, by which time it may have made a node exit.
  let haveFaultsBegun = false;
  let now = () => 0;
  return {
    exited(node, setting, { code, restarts }) {
      const isBehind = Object.hasOwn(roles, node) && roles[node] !== (target.clientRole ?? roles[node]);
      if (code !== 0 || restarts || haveFaultsBegun || !isBehind || !mayFinish(setting)) return false;
      finished.add(node);
      recorder.event({ at: now(), node, kind: 'note', name: finishedNote, data: 'exited with code 0' });
      return true;
    },
    hasFinished: (node) => finished.has(node),
    exemptIn(cluster) {
      ({ now } = cluster);
      const inject: Cluster['inject'] = (fault) => {
        haveFaultsBegun = true;
        const aimedAt = 'nodes' in fault ? fault.nodes : 'node' in fault ? [fault.node] : [];
        const nodes = aimedAt.filter((node) => !finished.has(node));
        if (nodes.length === aimedAt.length) return cluster.inject(fault);
        return 'nodes' in fault && nodes.length > 0 ? cluster.inject({ ...fault, nodes }) : skipped(aimedAt);
      };
      const { calls } = cluster;
      const watched: Cluster['calls'] = calls && {
        ...calls,
        trap(...args) {
          haveFaultsBegun = true;
          return calls.trap(...args);
        },
      };
      const inspect: Cluster['inspect'] = (node) =>
        finished.has(node) ? Promise.resolve({ state: {}, metrics: {} }) : cluster.inspect(node);
      return { ...cluster, inject, inspect, ...defined({ calls: watched }) };
    },
  };
}

async function skipped(tasks: readonly NodeId[]): Promise<ActiveFault> {
  const how = `${tasks.join(' ')}: a one-off task that has finished`;
  return { evidence: { took: false, nothingToDo: true, how }, heal: async () => ({ took: true, how }) };
}
