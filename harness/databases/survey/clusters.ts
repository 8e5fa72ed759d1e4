/** Sorts the ports of a stack into clusters, and tells their servers from the proxies in front of them. */
import { range, uniqBy } from 'es-toolkit';
import type { NodeId } from '../../core/model/types.ts';
import type { Described, Family } from '../family.ts';
import { type Entered, endpointOf, inTime } from './access.ts';
import type { OpenStack } from './stack.ts';

export interface Cluster {
  readonly family: Family;
  /** One port of each server, and its status ports. */
  readonly servers: readonly Entered[];
  readonly proxies: readonly Entered[];
}

/** For each port that may be a proxy: to which containers it has connected, when it last got this many clients. */
export type Forwards = Map<string, { readonly clients: number; readonly nodes: readonly NodeId[] }>;

const keyOf = ({ node, port }: Entered): string => `${node} ${port}`;

export async function clustersOf(stack: OpenStack, ports: readonly Entered[], forwards: Forwards): Promise<Cluster[]> {
  const clusters: Cluster[] = [];
  for (const related of relatedAmong(ports)) {
    const lookalikesOf = ({ node, protocol, description }: Entered): Entered[] =>
      related.filter(
        (other) => other.node !== node && other.protocol === protocol && other.description.id === description.id,
      );
    const passesOn = (port: Entered): boolean =>
      lookalikesOf(port).some(({ node }) => forwards.get(keyOf(port))?.nodes.includes(node));
    for (const port of related) {
      const isKnown = lookalikesOf(port).length === 0 || forwards.get(keyOf(port))?.clients === related.length;
      if (!isKnown)
        forwards.set(keyOf(port), { clients: related.length, nodes: await serversBehind(stack, port, related) });
    }
    const proxies = related.filter(passesOn);
    const own = related.filter((port) => !proxies.includes(port));
    const servers = uniqBy(own, ({ node, protocol, description }) => `${node} ${protocol} ${description.id}`);
    clusters.push({ family: related[0].family, servers, proxies });
  }
  return clusters;
}

function relatedAmong(ports: readonly Entered[]): [Entered, ...Entered[]][] {
  const keysOf = ({ description }: Entered): string[] => [description.id, ...description.clusterKeys];
  const areRelated = (a: Entered, b: Entered): boolean =>
    a.family === b.family && keysOf(a).some((key) => keysOf(b).includes(key));
  let groups: Entered[][] = [];
  for (const port of ports) {
    const joined = groups.filter((group) => group.some((other) => areRelated(port, other)));
    groups = [...groups.filter((group) => !joined.includes(group)), [port, ...joined.flat()]];
  }
  const inOrder = groups.map((group) => ports.filter((port) => group.includes(port)) as [Entered, ...Entered[]]);
  return inOrder.sort(([a], [b]) => ports.indexOf(a) - ports.indexOf(b));
}

/**
 * Two containers give the same answer, so one is a proxy. It is the one that connects to the other while clients are connected.
 * A proxy may take its servers in turn, so there is a client for each.
 */
async function serversBehind(stack: OpenStack, port: Entered, related: readonly Entered[]): Promise<NodeId[]> {
  const endpoint = await endpointOf(stack, port);
  const open = async () => {
    const session = await port.family.connect(endpoint, { writes: {}, kind: port.description.kind, size: 1 });
    await session.leads().catch(() => {});
    return session;
  };
  const clients = port.description.kind === 'status' ? 0 : related.length;
  const sessions = await Promise.allSettled(range(clients).map(() => inTime(open())));
  const { peers } = await stack.examiner.examine(port.node);
  for (const session of sessions) if (session.status === 'fulfilled') session.value.close();
  return nodesOf(related.filter((other) => peers.some((peer) => peer.node === other.node && peer.port === other.port)));
}

export const describedIn = ({ servers }: Pick<Cluster, 'servers'>): Described<unknown>[] =>
  servers.map(({ node, description }) => ({ ...description, node }));

export const nodesOf = (ports: readonly Pick<Entered, 'node'>[]): NodeId[] => [
  ...new Set(ports.map(({ node }) => node)),
];

export const membersOf = ({ servers }: Cluster): Entered[] =>
  servers.filter(({ description }) => description.kind === 'member');
