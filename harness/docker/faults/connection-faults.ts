/**
 * Connection exhaustion: the controller opens idle connections to a node's published port on loopback, and the fault agent
 * counts in the node's own network how many have come through.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { FaultTable } from '../../core/faults/faults.ts';
import type { Evidence, NodeId } from '../../core/model/types.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { isServed, openIdleConnections } from './idle-connections.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';

export function connectionFaults(
  { target, agent, portOf }: Pick<ClusterParts, 'target' | 'agent' | 'portOf'>,
  { nodeOf, publishedPort, activeFault }: Pick<Injector, 'nodeOf' | 'publishedPort' | 'activeFault'>,
): Pick<FaultTable, 'connections'> {
  /** How many groups of idle connections stand before each node. */
  const standing = new Map<NodeId, number>();
  // Ours answer over HTTP; what a system wants to hear we do not know here.
  const says = target.system === undefined ? 'GET /inspect HTTP/1.1\r\nhost: pitchpole\r\n\r\n' : undefined;
  const established = async (id: NodeId): Promise<number> => {
    const port = portOf(id);
    return port === undefined ? 0 : ((await agent.ask({ do: 'connections', node: id, port })).connections ?? 0);
  };
  const served = async (node: ContainerNode): Promise<boolean> => {
    const port = publishedPort(node);
    return port !== undefined && (await isServed(port, says));
  };

  /** One node's part: resolves when it is filled up. */
  const fill = async (id: NodeId, count: number): Promise<{ evidence: Evidence; empty(): Promise<Evidence> }> => {
    const node = nodeOf(id);
    if (portOf(id) === undefined) return portless(id);
    const before = await established(id);
    standing.set(id, (standing.get(id) ?? 0) + 1);
    const idle = openIdleConnections(() => publishedPort(node), count);
    await idle.filled();
    let peak = await established(id);
    let space = await served(node);
    // Another fault may have thrown them out on the way, such as a restart: they come back.
    for (let look = 0; look < 20 && space && peak - before < 0.9 * count && node.running(); look++) {
      await pause(250);
      peak = await established(id);
      space = await served(node);
    }
    const empty = async (): Promise<Evidence> => {
      standing.set(id, (standing.get(id) ?? 1) - 1);
      await idle.leave();
      // The other ends close when they are told, which takes a moment. That most have gone will do, where other clients come
      // and go; and where the node did not run, and none had come, they are none to speak of.
      const hasEmptied = (now: number): boolean => peak - now >= 0.9 * (peak - before) || now - before <= 0.1 * count;
      let now = await established(id);
      for (let look = 0; look < 50 && !hasEmptied(now); look++) {
        await pause(100);
        now = await established(id);
      }
      const how = `${id}: ${now} connections are established`;
      if (standing.get(id) !== 0) return { took: true, how: `${how}, another fault still fills it up` };
      return { took: hasEmptied(now), how };
    };
    if (!node.running())
      return { evidence: { took: true, how: `${id} does not run; it is filled up when it does` }, empty };
    const seen = `${id}: ${peak} connections are established at its port ${portOf(id)}, ${before} before`;
    const took = peak - before >= 0.9 * count || !space;
    return { evidence: { took, how: `${seen}; a new one is ${space ? 'served' : 'not served'}` }, empty };
  };

  const portless = (id: NodeId) => {
    const evidence: Evidence = { took: false, how: `${id} has no port to connect to from here`, nothingToDo: true };
    return { evidence, empty: async () => evidence };
  };

  return {
    async connections({ nodes, count }) {
      const parts = await Promise.all([...new Set(nodes)].map((id) => fill(id, count)));
      return activeFault(join(parts.map(({ evidence }) => evidence)), async () =>
        join(await Promise.all(parts.map(({ empty }) => empty()))),
      );
    },
  };
}
