/** Kills, pauses and resumes a node's processes with signals, and verifies their state. */
import type { NodeProcess } from '#harness/core/faults/cluster';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { AgentContext } from './context.ts';
import { listProcesses } from './process-list.ts';
import { containerPids, isAwake, isGone, isStopped, signal, waitForState } from './processes.ts';

export interface ProcessControl {
  /**
   * @param meanwhile runs after all processes have stopped and before they are killed, so that they cannot interfere
   */
  kill(node: NodeId, meanwhile?: (pid: number) => Promise<Evidence>): Promise<Evidence>;
  pause(nodes: readonly NodeId[]): Promise<Evidence>;
  /** See `Cluster.processesOf`. */
  list(node: NodeId): Promise<NodeProcess[]>;
  /** These two do nothing unless the process is in the node's container. */
  pauseOne(node: NodeId, pid: number): Promise<Evidence>;
  killOne(node: NodeId, pid: number): Promise<Evidence>;
  /** Resumes the given nodes, except the nodes and processes that another lease still pauses. */
  resume(nodes: readonly NodeId[]): Promise<Evidence>;
  restarted(node: NodeId): Promise<void>;
}

export function createProcessControl({ pidOf, running, leases, held }: AgentContext): ProcessControl {
  const pausedNodes = (): Set<NodeId> => new Set(leases('pause').flatMap(({ nodes }) => nodes));

  const stop = async (pids: readonly number[]): Promise<number[]> => {
    for (const pid of pids) signal(pid, 'SIGSTOP');
    return waitForState(pids, (state) => isStopped(state) || isGone(state));
  };
  const pidsOf = async (nodes: readonly NodeId[]): Promise<number[]> =>
    (await running(nodes)).flatMap(({ pid }) => containerPids(pid));

  const exited = (node: NodeId, pid: number): Evidence => ({
    took: false,
    nothingToDo: true,
    how: `${node}: process ${pid} has exited`,
  });

  return {
    async list(node) {
      const pid = await pidOf(node);
      return pid === undefined ? [] : listProcesses(pid);
    },
    async pauseOne(node, pid) {
      if (!(await pidsOf([node])).includes(pid)) return exited(node, pid);
      const took = (await stop([pid])).length === 0;
      return { took, how: `${node}: process ${pid} is ${took ? '' : 'not '}in state T (stopped)` };
    },
    async killOne(node, pid) {
      if (!(await pidsOf([node])).includes(pid)) return exited(node, pid);
      signal(pid, 'SIGKILL');
      const took = (await waitForState([pid], isGone)).length === 0;
      return { took, how: `${node}: process ${pid} ${took ? 'was killed' : 'is still alive'}` };
    },
    async kill(node, meanwhile) {
      const pid = await pidOf(node);
      if (pid === undefined) return { took: true, how: `${node} was not running` };
      let action: Evidence | undefined;
      let pids: number[] = [];
      held.add(node);
      try {
        if (meanwhile !== undefined) await stop(containerPids(pid));
        action = await meanwhile?.(pid);
      } finally {
        pids = containerPids(pid);
        for (const each of pids) signal(each, 'SIGKILL');
        held.delete(node);
      }
      const survivors = await waitForState(pids, isGone);
      const how = `${node}: process ${pid} ${survivors.length === 0 ? 'was killed' : 'is still alive'}`;
      return {
        // The kill counts even if the action had nothing to do.
        took: survivors.length === 0 && (action === undefined || action.took || action.nothingToDo === true),
        how: action === undefined ? how : `${how}, ${action.how}`,
      };
    },
    async pause(nodes) {
      const pids = await pidsOf(nodes);
      const stragglers = await stop(pids);
      // A node that is down has no processes. It is paused when it starts.
      return {
        took: stragglers.length === 0,
        how: `${nodes.join(' ')}: ${pids.length - stragglers.length} of ${pids.length} ${pids.length === 1 ? 'process is' : 'processes are'} in state T (stopped)`,
      };
    },
    async resume(nodes) {
      const stillPaused = pausedNodes();
      const all = await pidsOf(nodes.filter((node) => !stillPaused.has(node)));
      const pids = all.filter((pid) => !leases('pause-process').some(({ process }) => process === pid));
      for (const pid of pids) signal(pid, 'SIGCONT');
      // A process that another fault kills meanwhile is no longer paused.
      const stragglers = await waitForState(pids, (state) => isAwake(state) || isGone(state));
      const awake = pids.length - stragglers.length;
      return {
        took: stragglers.length === 0,
        how: `${nodes.join(' ')}: ${awake} of ${pids.length} ${pids.length === 1 ? 'process' : 'processes'} resumed`,
      };
    },
    async restarted(node) {
      if (pausedNodes().has(node)) await stop(await pidsOf([node]));
    },
  };
}
