/** Faults that kill, stop, pause or upgrade containers. `nodes/lifecycle.ts` restarts them. */

import type { ActiveFault, Cluster, Inspection } from '#harness/core/faults/cluster';
import type { FaultTable } from '#harness/core/faults/faults';
import type { Evidence, NodeEvent, NodeId } from '#harness/core/model/types';
import { crashWhileStopping, defaultStopTimeout, forcedStop } from '../../common/exit-event.ts';
import { syncingAfterHeal } from '../../common/start-up/first-start.ts';
import { reasonOf } from '../engine/engine.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { runHooks } from '../nodes/exec.ts';
import { createLifecycle } from '../nodes/lifecycle.ts';
import { hasData } from './data-faults.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';
import type { Limits } from './limit-faults.ts';
import { createReplacement } from './replacement.ts';

/** That of SIGKILL. */
const killedCode = 137;

type ProcessFaults = Pick<
  FaultTable,
  'upgrade' | 'kill' | 'stop' | 'wipe' | 'power' | 'disk-rot' | 'pause' | 'pause-process' | 'kill-process'
>;

export async function syncDataFolders(agent: ClusterParts['agent'], nodes: readonly ContainerNode[]): Promise<void> {
  const sync = ({ id, setting: { dataFolder } }: ContainerNode) =>
    dataFolder === undefined ? undefined : agent.ask({ do: 'sync-disk', node: id, folder: dataFolder });
  await Promise.all(nodes.map(sync));
}

export function processFaults(
  parts: ClusterParts,
  injector: Injector,
  inspect: (id: NodeId, timeoutMs: number) => Promise<Inspection | undefined>,
  active: { readonly cuts: number },
  limits: Limits,
): { readonly faults: ProcessFaults } & Pick<Cluster, 'redeployment' | 'recreation'> &
  Required<Pick<Cluster, 'restart' | 'processesOf' | 'syncDisks' | 'tearWrite'>> {
  const { agent, folderOf } = parts;
  const { downCounts, pauseCounts, serialized, revive, bringUp, takeDown } = createLifecycle(
    parts,
    injector,
    inspect,
    active,
  );
  const { nodeOf, activeFault } = injector;

  const stop = (node: ContainerNode): Promise<Evidence> =>
    stopGracefully(node, (code, wasKilled) => {
      const event = wasKilled ? forcedStop : crashWhileStopping(code, node.lastOutput(), node.crashFunction());
      if (event !== undefined) parts.recorder.event({ at: parts.now(), node: node.id, ...event });
    });

  const takeDownEach = async (
    ids: readonly NodeId[],
    kind: NodeEvent['kind'],
    action: (node: ContainerNode) => Promise<Evidence>,
    proof: (node: ContainerNode) => Promise<Evidence[]> = async () => [],
  ): Promise<ActiveFault> => {
    const chosen = [...new Set(ids)];
    const evidence = join(await Promise.all(chosen.map((id) => takeDown(id, kind, action))));
    return activeFault(evidence, async () => {
      const revivals = chosen.map((id) =>
        revive(nodeOf(id), () => proof(nodeOf(id))).catch((error: unknown) => ({
          took: false,
          how: `${id}: ${reasonOf(error)}`,
        })),
      );
      return join(await Promise.all(revivals));
    });
  };

  const { recreate, ...replacing } = createReplacement(parts, injector, serialized, limits);

  /** Stops, recreates and starts the container, as an operator would. */
  const moveTo = async (id: NodeId, image: string): Promise<Evidence> => {
    const node = nodeOf(id);
    const stopped = await takeDown(id, 'stopped', stop);
    return join([stopped, await recreate(id, { ...node.setting, image }), await revive(node, async () => [])]);
  };

  /** For the faults that reach the data folder, and no other file. */
  const hitDisks: typeof takeDownEach = async (ids, ...rest) => {
    const fault = await takeDownEach(ids, ...rest);
    if (fault.evidence.took) await Promise.all([...new Set(ids)].map(parts.spared.spare));
    return fault;
  };

  const cutPower = (ids: readonly NodeId[], how: 'power-cut' | 'tear-write'): Promise<ActiveFault> =>
    hitDisks(
      ids,
      'power-cut',
      ({ id }) => agent.prove({ do: how, node: id, folder: folderOf(id) }),
      async ({ id }) => [await agent.prove({ do: 'power-restored', node: id, folder: folderOf(id) })],
    );

  const syncDisks = (ids: readonly NodeId[]): Promise<void> => syncDataFolders(agent, ids.map(nodeOf));

  const faults: ProcessFaults = {
    async upgrade({ nodes, image, isKept }) {
      const ids = [...new Set(nodes)];
      const before = await Promise.all(
        ids.map(async (id) => ({ id, image: (await nodeOf(id).container.inspect()).Config.Image })),
      );
      const evidence = join(await Promise.all(ids.map((id) => moveTo(id, image))));
      return activeFault(evidence, async () => {
        if (isKept) return { took: true, how: `${ids.join(' ')} kept on ${image}` };
        return join(await Promise.all(before.map((previous) => moveTo(previous.id, previous.image))));
      });
    },
    kill: ({ nodes }) => takeDownEach(nodes, 'killed', ({ id }) => agent.prove({ do: 'kill', node: id })),
    stop: ({ nodes }) => takeDownEach(nodes, 'stopped', stop),
    wipe: syncingAfterHeal(
      ({ nodes }) => hitDisks(nodes, 'killed', ({ id }) => agent.prove({ do: 'wipe', node: id, folder: folderOf(id) })),
      syncDisks,
    ),
    'disk-rot': ({ nodes, corruption }) =>
      hitDisks(nodes, 'killed', ({ id }) => agent.prove({ do: 'corrupt', node: id, folder: folderOf(id), corruption })),
    power: ({ nodes }) => cutPower(nodes, 'power-cut'),
    pause: ({ nodes }) => pauseNodes(injector, pauseCounts, nodes),
    'pause-process': injector.leased,
    async 'kill-process'({ node, process }) {
      const evidence = await agent.prove({ do: 'kill-process', node, process });
      return activeFault(evidence, async () => ({ took: true, how: 'nothing to heal' }));
    },
  };

  return {
    faults,
    ...replacing,
    processesOf: async (node) => (await agent.ask({ do: 'processes', node }).finally(parts.acted)).processes ?? [],
    async restart(ids) {
      const dead = [...new Set(ids)]
        .map(nodeOf)
        .filter((node) => !node.alive() && (downCounts.get(node.id) ?? 0) === 0);
      if (dead.length === 0) return undefined;
      const restarted = dead.map(async (node) => {
        const lastOutput = node.lastOutput();
        const { took, how } = await bringUp(node, async () => []);
        return { took, how: `${how}; it had crashed${lastOutput === '' ? '' : `: ${lastOutput}`}` };
      });
      const evidence = join(await Promise.all(restarted));
      parts.acted();
      return evidence;
    },
    syncDisks,
    async tearWrite(id) {
      if (!hasData(injector, id)) return undefined;
      if (!(await agent.prove({ do: 'await-write', node: id, folder: folderOf(id) })).took) return undefined;
      const wasRunning = nodeOf(id).running();
      const powerCut = await cutPower([id], 'tear-write');
      const torn = await agent.prove({ do: 'torn-write', node: id, folder: folderOf(id) });
      if (wasRunning || torn.took) return { ...powerCut, evidence: join([powerCut.evidence, torn]) };
      // Another fault took the node down in the meantime, so it was not writing.
      await powerCut.heal();
      return undefined;
    },
  };
}

async function pauseNodes(
  { nodeOf, record, activeFault, lease }: Injector,
  pauseCounts: Map<NodeId, number>,
  nodes: readonly NodeId[],
): Promise<ActiveFault> {
  const chosen = [...new Set(nodes)];
  for (const id of chosen) {
    pauseCounts.set(id, (pauseCounts.get(id) ?? 0) + 1);
    if (pauseCounts.get(id) === 1 && nodeOf(id).running()) record(id, 'paused');
  }
  const { evidence, heal } = await lease({ kind: 'pause', nodes: chosen });
  return activeFault(evidence, async () => {
    const healed = await heal();
    for (const id of chosen) {
      pauseCounts.set(id, (pauseCounts.get(id) ?? 1) - 1);
      if (pauseCounts.get(id) === 0 && nodeOf(id).running()) record(id, 'resumed');
    }
    return healed;
  });
}

async function stopGracefully(
  node: ContainerNode,
  onExit: (code: number, wasKilled: boolean) => void,
): Promise<Evidence> {
  const { id, container } = node;
  const before = await container.inspect();
  if (!before.State.Running) return { took: true, how: `${id} was not running` };
  const failure = await runHooks(node, 'pre_stop');
  const began = performance.now();
  await container.stop().catch(async (error: unknown) => {
    // A hook may have ended the process.
    if ((await container.inspect()).State.Running) throw error;
  });
  const isOverdue = performance.now() - began >= (node.setting.stopTimeout ?? defaultStopTimeout) / 1e6;
  const { Running, ExitCode } = (await container.inspect()).State;
  if (!Running) onExit(ExitCode, isOverdue && ExitCode === killedCode);
  const outcome = Running
    ? 'is still running'
    : `exited after ${Math.round(performance.now() - began)} ms with code ${ExitCode}`;
  return {
    took: !Running,
    how: `${id}: received the stop signal and ${outcome}${failure === undefined ? '' : `; ${failure}`}`,
  };
}
