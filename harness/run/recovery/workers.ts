/**
 * Waits for restarted workers: nodes that call others, and that neither clients nor other nodes call. Without a port or a health
 * check, a worker looks ready as soon as its process exists. It is at work only when it sends packets again.
 */
import { sumBy } from 'es-toolkit';
import type { Cluster, LinkTraffic } from '../../core/faults/cluster.ts';
import { lastChangeOf } from '../../core/measure/deaths.ts';
import type { History, Nanos, NodeEvent, NodeId } from '../../core/model/types.ts';

interface Options {
  readonly cluster: Pick<Cluster, 'nodes' | 'links' | 'now' | 'sleep'>;
  readonly clientNodes: readonly NodeId[];
  soFar(): Pick<History, 'events'>;
  isOver(): boolean;
}

/** Counting packets runs a program in each container's namespace. */
const pollInterval: Nanos = 300_000_000;
/** A worker may also have nothing to do, so a longer silence is no error. */
const silenceLimit: Nanos = 20_000_000_000;

const packetsFrom = (links: readonly LinkTraffic[], node: NodeId): number =>
  sumBy(links, ({ from, packets }) => (from === node ? packets : 0));

export async function workersOf({ cluster, clientNodes }: Options): Promise<NodeId[]> {
  const calls = ((await cluster.links?.()) ?? []).filter(({ isCaller, packets }) => isCaller === true && packets > 0);
  return cluster.nodes.filter(
    (node) =>
      !clientNodes.includes(node) && calls.some(({ from }) => from === node) && !calls.some(({ to }) => to === node),
  );
}

/** Call it before the first fault. The result waits for the workers that have restarted since it was last called. */
export async function watchWorkers(options: Options): Promise<() => Promise<void>> {
  const { cluster, soFar, isOver } = options;
  const workers = await workersOf(options);
  const changeOf = (node: NodeId): NodeEvent | undefined => lastChangeOf(soFar(), node);
  const known = new Set(workers.map(changeOf));
  const restarted = (): NodeEvent[] =>
    workers.flatMap((node) => changeOf(node) ?? []).filter((change) => change.kind !== 'resumed' && !known.has(change));

  return async () => {
    const deadline = cluster.now() + silenceLimit;
    const packetsBefore = new Map<NodeEvent, number>();
    while (restarted().length > 0 && !isOver() && cluster.now() < deadline) {
      const links = (await cluster.links?.()) ?? [];
      for (const change of restarted()) {
        const packets = packetsFrom(links, change.node);
        if (!packetsBefore.has(change)) packetsBefore.set(change, packets);
        else if (change.kind === 'started' && packets !== packetsBefore.get(change)) known.add(change);
      }
      if (restarted().length > 0) await cluster.sleep(pollInterval);
    }
    for (const change of restarted()) known.add(change);
  };
}
