/**
 * How the nodes of a run go down and come back.
 *
 * Faults are counted, as in the simulator. A node that two faults hold down starts when the second lets go,
 * and one that is started while other faults stand has them put upon it at once.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Inspection } from '../../core/faults/cluster.ts';
import type { Evidence, NodeEvent, NodeId } from '../../core/model/types.ts';
import { type ClusterParts, type Injector, join } from '../faults/injector.ts';
import type { ContainerNode } from './container-node.ts';
import { isRefused } from './ports.ts';

/** Whether a node that should serve does, and how long that may take: a real system may have much to recover. */
const answerWithin = { ours: 10_000, system: 30_000 };

export function createLives(
  parts: ClusterParts,
  { nodeOf, publishedPort, record, stir }: Injector,
  inspect: (id: NodeId, timeoutMs: number) => Promise<Inspection | undefined>,
  standing: { readonly cuts: number },
) {
  const { target, agent, now } = parts;
  const answerWithinMs = target.system === undefined ? answerWithin.ours : answerWithin.system;
  const down = new Map<NodeId, number>();
  const still = new Map<NodeId, number>();
  let starting: Promise<unknown> = Promise.resolve();
  const turns = new Map<NodeId, Promise<unknown>>();

  /** What starts or ends one node happens one after the other. */
  const inTurn = <T>(id: NodeId, action: () => Promise<T>): Promise<T> => {
    const turn = (turns.get(id) ?? Promise.resolve()).then(action);
    turns.set(
      id,
      turn.catch(() => {}),
    );
    return turn;
  };

  /**
   * Starts a node and puts upon it what stands. While a cut stands, one at a time: a fresh network namespace has no rules
   * until then, and only the other end of each link, which is up, holds the cut.
   */
  const begin = (node: ContainerNode): Promise<unknown> => {
    const start = (): Promise<unknown> =>
      stir(node.id, async () => {
        await node.start();
        await agent.ask({ do: 'restarted', node: node.id });
      });
    if (standing.cuts === 0) return start();
    const turn = starting.then(start);
    starting = turn.catch(() => {});
    return turn;
  };

  /** @returns false if a fault holds the node down */
  const startUnlessDown = (node: ContainerNode): Promise<boolean> =>
    inTurn(node.id, async () => {
      if ((down.get(node.id) ?? 0) > 0) return false;
      // Another heal, or the restart policy, may have been first.
      if (node.running()) return true;
      const at = now();
      await begin(node);
      record(node.id, 'started', at);
      if ((still.get(node.id) ?? 0) > 0) record(node.id, 'paused');
      return true;
    });
  for (const node of parts.nodes.values()) node.restartWith(() => startUnlessDown(node));

  /** Brings a node back when nothing holds it down any more. */
  const revive = async (node: ContainerNode, proof: () => Promise<Evidence[]>): Promise<Evidence> => {
    const { id } = node;
    const holds = (down.get(id) ?? 1) - 1;
    down.set(id, holds);
    return holds > 0 ? { took: true, how: `${id}: another fault still holds it down` } : bringUp(node, proof);
  };

  const bringUp = async (node: ContainerNode, proof: () => Promise<Evidence[]>): Promise<Evidence> => {
    const { id } = node;
    const began = performance.now();
    const killedAgain = (): boolean => (down.get(id) ?? 0) > 0;
    const again: Evidence = { took: true, how: `${id}: another fault has hit it down again` };
    if (!(await startUnlessDown(node))) return again;
    if ((still.get(id) ?? 0) > 0) return { took: true, how: `${id}: started, and stopped at once by another fault` };
    const more = killedAgain() ? [] : await proof();
    const runsSince = performance.now();
    while (performance.now() - runsSince < answerWithinMs && node.alive()) {
      if (killedAgain()) return again;
      if ((await inspect(id, 500)) !== undefined) {
        const took = Math.round(performance.now() - began);
        return join([{ took: true, how: `${id}: started, answers after ${took} ms` }, ...more]);
      }
      // Each question takes processor time from a node that is slow to start.
      await pause(Math.min(500, Math.max(10, (performance.now() - runsSince) / 10)));
    }
    if (killedAgain()) return again;
    // It was started all the same: the history has the crash, and tells whether a fault excuses it.
    if (!node.running()) return { took: true, how: `${id}: started and ended again: ${node.lastOutput()}` };
    // A system that needs its peers to serve may be kept from it by another fault; a process that runs was started.
    const how = `${id}: started and runs, but does not answer in ${answerWithinMs / 1000} s`;
    return { took: target.system !== undefined, how };
  };

  const takeDown = async (
    id: NodeId,
    kind: NodeEvent['kind'],
    action: (node: ContainerNode) => Promise<Evidence>,
  ): Promise<Evidence> => {
    down.set(id, (down.get(id) ?? 0) + 1);
    return inTurn(id, () => bringDown(nodeOf(id), kind, action));
  };

  const bringDown = async (
    node: ContainerNode,
    kind: NodeEvent['kind'],
    action: (node: ContainerNode) => Promise<Evidence>,
  ): Promise<Evidence> => {
    const port = publishedPort(node);
    const was = node.running();
    node.expectEnd();
    const evidence = await action(node);
    if (was) record(node.id, kind);
    await node.ended();
    if (port === undefined || !was) return evidence;
    const refused = await untilRefused(port);
    return join([evidence, { took: refused, how: refused ? 'its port refuses' : 'its port still answers' }]);
  };

  return {
    /** How many faults hold each node down. */
    down,
    /** How many faults pause it. */
    still,
    inTurn,
    revive,
    bringUp,
    takeDown,
  };
}

async function untilRefused(port: number): Promise<boolean> {
  const deadline = performance.now() + 3000;
  while (performance.now() < deadline) {
    if (await isRefused(port)) return true;
    await pause(5);
  }
  return false;
}
