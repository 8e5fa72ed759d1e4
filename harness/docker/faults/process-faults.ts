/** Faults that end or stop containers: what ends a node and what stops it. How it comes back is in `lives.ts`. */
import type { ActiveFault, Cluster, Inspection } from '../../core/faults/cluster.ts';
import type { FaultTable } from '../../core/faults/faults.ts';
import type { Evidence, NodeEvent, NodeId } from '../../core/model/types.ts';
import { wordsOf } from '../../core/util/errors.ts';
import { reasonOf } from '../engine/engine.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { createLives } from '../nodes/lifecycle.ts';
import { hasData } from './data-faults.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';
import type { Limits } from './limit-faults.ts';

type LifeFaults = Pick<FaultTable, 'upgrade' | 'kill' | 'stop' | 'wipe' | 'power' | 'disk-rot' | 'pause'>;

export function lifeFaults(
  parts: ClusterParts,
  injector: Injector,
  inspect: (id: NodeId, timeoutMs: number) => Promise<Inspection | undefined>,
  standing: { readonly cuts: number },
  limits: Limits,
): { readonly life: LifeFaults } & Pick<Cluster, 'restart' | 'tearWrite'> {
  const { agent, folderOf } = parts;
  const { down, still, inTurn, revive, bringUp, takeDown } = createLives(parts, injector, inspect, standing);
  const { nodeOf, record, activeFault, lease } = injector;

  const takeDownEach = async (
    hit: readonly NodeId[],
    kind: NodeEvent['kind'],
    action: (node: ContainerNode) => Promise<Evidence>,
    proof: (node: ContainerNode) => Promise<Evidence[]> = async () => [],
  ): Promise<ActiveFault> => {
    const chosen = [...new Set(hit)];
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

  const end = async ({ id, container }: ContainerNode): Promise<Evidence> => {
    const before = await container.inspect();
    if (!before.State.Running) return { took: true, how: `${id} did not run` };
    const began = performance.now();
    await container.stop();
    const { Running, ExitCode } = (await container.inspect()).State;
    const how = `${id}: asked to end, it ${Running ? 'runs on' : `ended after ${Math.round(performance.now() - began)} ms with code ${ExitCode}`}`;
    return { took: !Running, how };
  };

  /** As an operator does it: stopped, made anew, started. Its addresses stay, and what stands of other faults comes upon it again. */
  const moveTo = async (id: NodeId, image: string): Promise<Evidence> => {
    const node = nodeOf(id);
    const ended = await takeDown(id, 'stopped', end);
    const made = await inTurn(id, async (): Promise<Evidence> => {
      await node.remake(image);
      const places = [...parts.nodes.values()].map(
        ({ id: other, container, address }) => [other, { container: container.id, address }] as const,
      );
      await agent.ask({ do: 'adopt', nodes: Object.fromEntries(places) });
      return join([{ took: true, how: `${id}: made anew from ${image}` }, ...(await limits.putAgain(id))]);
    }).catch((error: unknown): Evidence => ({ took: false, how: `${id}: ${wordsOf(error)}` }));
    return join([ended, made, await revive(node, async () => [])]);
  };

  const darken = (hit: readonly NodeId[], how: 'power-cut' | 'tear-write'): Promise<ActiveFault> =>
    takeDownEach(
      hit,
      'power-cut',
      ({ id }) => agent.prove({ do: how, node: id, folder: folderOf(id) }),
      async ({ id }) => [await agent.prove({ do: 'power-restored', node: id, folder: folderOf(id) })],
    );

  const life: LifeFaults = {
    async upgrade({ nodes, image, isKept }) {
      const ids = [...new Set(nodes)];
      const before = await Promise.all(
        ids.map(async (id) => ({ id, image: (await nodeOf(id).container.inspect()).Config.Image })),
      );
      const evidence = join(await Promise.all(ids.map((id) => moveTo(id, image))));
      return activeFault(evidence, async () => {
        if (isKept) return { took: true, how: `${ids.join(' ')} stay on ${image}` };
        return join(await Promise.all(before.map((one) => moveTo(one.id, one.image))));
      });
    },
    kill: ({ nodes }) => takeDownEach(nodes, 'killed', ({ id }) => agent.prove({ do: 'kill', node: id })),
    stop: ({ nodes }) => takeDownEach(nodes, 'stopped', end),
    wipe: ({ nodes }) =>
      takeDownEach(nodes, 'killed', ({ id }) => agent.prove({ do: 'wipe', node: id, folder: folderOf(id) })),
    'disk-rot': ({ nodes, corruption }) =>
      takeDownEach(nodes, 'killed', ({ id }) =>
        agent.prove({ do: 'corrupt', node: id, folder: folderOf(id), corruption }),
      ),
    power: ({ nodes }) => darken(nodes, 'power-cut'),
    async pause({ nodes }) {
      const chosen = [...new Set(nodes)];
      for (const id of chosen) {
        still.set(id, (still.get(id) ?? 0) + 1);
        if (still.get(id) === 1 && nodeOf(id).running()) record(id, 'paused');
      }
      const { evidence, heal } = await lease({ kind: 'pause', nodes: chosen });
      return activeFault(evidence, async () => {
        const healed = await heal();
        for (const id of chosen) {
          still.set(id, (still.get(id) ?? 1) - 1);
          if (still.get(id) === 0 && nodeOf(id).running()) record(id, 'resumed');
        }
        return healed;
      });
    },
  };

  return {
    life,
    async restart(ids) {
      const dead = [...new Set(ids)].map(nodeOf).filter((node) => !node.alive() && (down.get(node.id) ?? 0) === 0);
      if (dead.length === 0) return undefined;
      const restarted = dead.map(async (node) => {
        const words = node.lastOutput();
        const { took, how } = await bringUp(node, async () => []);
        return { took, how: `${how}; it had died${words === '' ? '' : `: ${words}`}` };
      });
      const evidence = join(await Promise.all(restarted));
      parts.acted();
      return evidence;
    },
    async tearWrite(id) {
      if (!hasData(injector, id)) return undefined;
      if (!(await agent.prove({ do: 'await-write', node: id, folder: folderOf(id) })).took) return undefined;
      const ran = nodeOf(id).running();
      const dark = await darken([id], 'tear-write');
      const torn = await agent.prove({ do: 'torn-write', node: id, folder: folderOf(id) });
      if (ran || torn.took) return { ...dark, evidence: join([dark.evidence, torn]) };
      // Another fault had taken it down on the way: it was writing nothing.
      await dark.heal();
      return undefined;
    },
  };
}
