/** Faults of the network between programs. Clients and helpers are affected only by resets, or if a fault names them. */
import { stalledConnections } from '#harness/core/faults/evidence';
import type { Disturbance, FaultOf, FaultTable } from '#harness/core/faults/faults';
import { createAnswerLoss } from '#harness/core/faults/lost-answers';
import { formatCount, percent } from '#harness/core/measure/format';
import type { NodeId } from '#harness/core/model/types';
import type { Injector } from '../../injector.ts';
import { networkFaults } from '../../network/network-faults.ts';
import type { ProgramHost } from '../host.ts';
import type { Socket } from '../network/socket.ts';

export function tcpFaults(
  injector: Injector<ProgramHost>,
  clients: ProgramHost,
  allNodes: readonly NodeId[],
): FaultTable {
  const { hostsOf, activate } = injector;
  const { kernel } = clients;
  const { internet, scheduler } = kernel;
  const random = kernel.random.split('resets');
  const { cut, hold, slow } = networkFaults(injector, internet.network);
  const disturb = ({ peers = allNodes, ...fault }: FaultOf<Disturbance['kind']>) =>
    slow({ ...fault, peers } as FaultOf<'slow'>);
  const isPeer = (host: ProgramHost, other: ProgramHost, peers: readonly NodeId[] | undefined): boolean =>
    other !== host && (peers?.includes(other.id) ?? true);
  const socketsBetween = (nodes: readonly NodeId[], peers: readonly NodeId[] | undefined): Socket[] =>
    hostsOf(nodes).flatMap((host) => host.sockets().filter(({ peer }) => isPeer(host, peer.host, peers)));

  return {
    cut,
    hold,
    slow: disturb,
    loss: disturb,
    duplication: disturb,
    reordering: disturb,
    bandwidth: disturb,
    reset: ({ nodes, peers }) =>
      activate(
        `reset ${nodes} ${peers}`,
        () => {
          const sockets = socketsBetween(nodes, peers);
          for (const socket of sockets) socket.abort();
          const how = `${nodes.join(' ')}: ${formatCount(sockets.length)} connections were reset`;
          return { took: true, how, ...(peers === undefined ? {} : { affected: sockets.length }) };
        },
        () => ({ took: true, how: 'nothing to heal: new connections are unaffected' }),
      ),
    stall({ nodes }) {
      let release = (): number => 0;
      return activate(
        `stall ${nodes}`,
        () => {
          const sockets = socketsBetween(nodes, allNodes);
          release = internet.stall(sockets.map(({ peer }) => peer.sender));
          return stalledConnections(nodes, sockets.length);
        },
        () => ({ took: true, how: `${formatCount(release())} held packets were delivered` }),
      );
    },
    'lost-answers'(fault) {
      const loss = createAnswerLoss(fault, random, (delay, action) =>
        scheduler.at(scheduler.now + delay, action, undefined),
      );
      const silences = (socket: Socket): boolean =>
        (socket.host === clients || socket.host.isClient) &&
        fault.nodes.includes(socket.peer.host.id) &&
        loss.intercept(() => socket.abort());
      return activate(
        `lose ${fault.share} of the answers of ${fault.nodes}`,
        () => {
          internet.silencers.add(silences);
          return loss.evidence;
        },
        () => {
          internet.silencers.delete(silences);
          return loss.end();
        },
      );
    },
    'segment-reset'({ nodes, peers, share }) {
      let [seen, affected] = [0, 0];
      const isOn = (one: ProgramHost, other: ProgramHost): boolean =>
        nodes.includes(one.id) && isPeer(one, other, peers);
      const resets = (from: ProgramHost, to: ProgramHost): boolean => {
        if (!isOn(from, to) && !isOn(to, from)) return false;
        seen++;
        if (!random.chance(share)) return false;
        affected++;
        return true;
      };
      return activate(
        `reset ${nodes} ${peers} at ${share} of the segments`,
        () => {
          internet.resetters.add(resets);
          return { took: share > 0, how: `${percent(share)} of the segments reset their connection` };
        },
        () => {
          internet.resetters.delete(resets);
          const how = `${formatCount(affected)} of ${formatCount(seen)} segments reset their connection`;
          return { took: true, affected, how };
        },
      );
    },
  };
}
