/** Faults of the network between nodes. */
import { sumBy } from 'es-toolkit';
import type { ActiveFault, Grudge, LinkTraffic } from '#harness/core/faults/cluster';
import type { Disturbance, FaultOf, FaultTable } from '#harness/core/faults/faults';
import type { Evidence, NodeId } from '#harness/core/model/types';
import { combineEvidence, type Injector } from '../injector.ts';
import { activateDisturbance, describeDisturbance } from './disturbances.ts';
import type { SimNetwork } from './network.ts';

/** A node as the network sees it. */
export interface NetworkNode {
  readonly id: NodeId;
  /** The position in the cluster's node list. */
  readonly index: number;
  /** Resets the node's client connections and returns their number. Absent if the world implements `reset` itself. */
  resetClients?(): number;
}

type DisturbanceKind = Disturbance['kind'];
type NetworkFault = DisturbanceKind | 'cut' | 'hold' | 'reset';

interface Link {
  readonly from: NetworkNode;
  readonly to: NetworkNode;
}

/** A single-node cluster has no links to cut. */
const noLink: Evidence = { took: false, how: 'there are no links between nodes', nothingToDo: true };

/** @param nodes in the order of their positions in the network */
export const trafficOf = (network: SimNetwork, nodes: readonly NodeId[]): LinkTraffic[] =>
  nodes
    .flatMap((from, sender) => nodes.map((to, receiver) => ({ from, to, packets: network.sent(sender, receiver) })))
    .filter(({ packets }) => packets > 0);

export function networkFaults<H extends NetworkNode>(
  { hostOf, hostsOf, activate, activateEach }: Injector<H>,
  network: Omit<SimNetwork, 'send'>,
): Required<Pick<FaultTable, NetworkFault>> {
  const linksOf = (grudge: Grudge): Link[] =>
    [...grudge].flatMap(([to, dropped]) =>
      dropped.flatMap((from) => (from === to ? [] : [{ from: hostOf(from), to: hostOf(to) }])),
    );
  const formatLinks = (links: readonly Link[]): string => links.map(({ from, to }) => `${from.id}>${to.id}`).join(' ');

  const positionsOf = (peers: readonly NodeId[] | undefined) => peers?.map((peer) => hostOf(peer).index);
  const toPeers = (peers: readonly NodeId[] | undefined): string =>
    peers === undefined ? '' : ` to ${peers.join(' ')}`;

  const disturb = async ({ nodes, peers, ...disturbance }: FaultOf<DisturbanceKind>): Promise<ActiveFault> => {
    const receivers = positionsOf(peers);
    const senders = hostsOf(nodes).map((host) => ({ host, active: activateDisturbance(disturbance, receivers) }));
    const action = describeDisturbance(disturbance);
    return activate(
      `disturb ${nodes.join(' ')}${toPeers(peers)} ${JSON.stringify(disturbance)}`,
      () =>
        combineEvidence(
          senders.map(({ host, active }): Evidence => {
            network.disturb(host.index, active);
            const all = network.disturbances(host.index);
            const others = all.length === 1 ? '' : ` (${all.length} overlapping faults)`;
            return {
              took: all.includes(active),
              how: `the network ${action} messages from ${host.id}${toPeers(peers)}${others}`,
            };
          }),
        ),
      () =>
        combineEvidence(
          senders.map(({ host, active }): Evidence => {
            network.undisturb(host.index, active);
            const { seen, affected } = active;
            const how = `${host.id}: removed after affecting ${affected} of ${seen} messages`;
            return { took: !network.disturbances(host.index).includes(active), how };
          }),
        ),
    );
  };

  const resetLinks = (nodes: readonly NodeId[], peers: readonly NodeId[]): Promise<ActiveFault> =>
    activate(
      `reset ${nodes.join(' ')}${toPeers(peers)}`,
      () => {
        const affected = sumBy(hostsOf(nodes), ({ index }) => network.reset(index, positionsOf(peers)));
        return { took: true, affected, how: `${affected} messages in flight lost` };
      },
      () => ({ took: true, how: 'accepting new connections' }),
    );

  return {
    slow: disturb,
    loss: disturb,
    duplication: disturb,
    reordering: disturb,
    bandwidth: disturb,
    corruption: disturb,
    async cut({ grudge }) {
      const links = linksOf(grudge);
      const isCut = ({ from, to }: Link): boolean => network.isCut(from.index, to.index);
      const state = (link: Link): string => `${link.from.id} ${isCut(link) ? '↛' : '→'} ${link.to.id}`;
      return activate(
        `cut ${formatLinks(links)}`,
        () => {
          for (const { from, to } of links) network.cut(from.index, to.index);
          const closed = links.filter(isCut).length;
          const how = `${closed} of ${links.length} links cut: ${links.map(state).join(', ')}`;
          return links.length === 0 ? noLink : { took: closed === links.length, how };
        },
        () => {
          for (const { from, to } of links) network.uncut(from.index, to.index);
          const others = links.filter(isCut).length;
          const rest = others === 0 ? '' : `; ${others} still cut by another fault`;
          return { took: true, how: `${links.length - others} of ${links.length} links restored${rest}` };
        },
      );
    },
    async hold({ grudge, isAtReceiver }) {
      const links = linksOf(grudge);
      const isHeld = ({ from, to }: Link): boolean => network.isHeld(from.index, to.index);
      const holding = activate(
        `hold ${formatLinks(links)}`,
        () => {
          for (const { from, to } of links) network.hold(from.index, to.index);
          const held = links.filter(isHeld).length;
          const how = `${held} of ${links.length} links held: ${formatLinks(links)}`;
          return links.length === 0 ? noLink : { took: held === links.length, how };
        },
        () => {
          const waiting = sumBy(links, ({ from, to }) => network.release(from.index, to.index));
          const others = links.filter(isHeld).length;
          const rest = others === 0 ? '' : `; ${others} links still held by another fault`;
          return { took: true, how: `${waiting} queued messages released${rest}` };
        },
      );
      if (!isAtReceiver) return holding;
      return {
        ...(await holding),
        release: async (from, to, span) => network.releaseSlice(hostOf(from).index, hostOf(to).index, span),
      };
    },
    reset: ({ nodes, peers }) =>
      peers !== undefined
        ? resetLinks(nodes, peers)
        : activateEach(
            'reset',
            nodes,
            (host) => {
              const clients = host.resetClients?.() ?? 0;
              const lost = network.reset(host.index);
              return { took: true, how: `${clients} clients disconnected, ${lost} messages in flight lost` };
            },
            () => ({ took: true, how: 'accepting new connections' }),
          ),
  };
}
