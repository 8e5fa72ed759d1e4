/**
 * Holds what a node receives on the connections that are open when a `stall` begins. Each stall has a queue of its own. A released
 * packet does not pass the node's rules again, so it arrives even through a later cut.
 */
import { sum } from 'es-toolkit';
import { stalledConnections } from '#harness/core/faults/evidence';
import type { Evidence } from '#harness/core/model/types';
import type { AgentContext, RunningNode } from '../context.ts';
import { unlessGone } from '../processes.ts';
import type { Fault } from '../protocol.ts';
import { findConnections, type TcpConnection } from './connections.ts';
import { type QueueDaemon, queueNumber, startQueue } from './queue.ts';
import { undelayed } from './traffic-totals.ts';

export type StallFault = Extract<Fault, { kind: 'stall' }>;

export interface StalledConnection extends TcpConnection {
  readonly queue: number;
}

/** The nodes' rules must be installed again after `begin` and `end`. */
export interface Stalls {
  begin(fault: StallFault): Promise<Evidence>;
  end(fault: StallFault): Promise<Evidence>;
  connectionsOf(node: RunningNode): StalledConnection[];
}

interface Stall {
  readonly fault: StallFault;
  readonly pid: number;
  readonly connections: readonly StalledConnection[];
  readonly daemon: QueueDaemon;
}

/** Queue numbers have 16 bits. The low ones are left to the other faults. */
const firstQueue = queueNumber + 1000;
const queueCount = 60_000;

export function createStalls({ running, nodes }: AgentContext): Stalls {
  const stalls = new Set<Stall>();
  let started = 0;
  const stallsOf = (fault: StallFault): Stall[] => [...stalls].filter((stall) => stall.fault === fault);

  async function start(fault: StallFault, { pid, address: own }: RunningNode): Promise<void> {
    const peers = Object.values(nodes()).flatMap(({ address }) => (address === own ? [] : [address]));
    const open = findConnections(pid).filter(({ peerAddress }) => peers.includes(peerAddress));
    if (open.length === 0) return;
    const queue = firstQueue + (started++ % queueCount);
    const policy = peers.map((address) => ({ direction: 'from' as const, address, ...undelayed, isHeld: true }));
    const daemon = await startQueue(['nsenter', '-t', String(pid), '-n'], policy, queue);
    stalls.add({ fault, pid, daemon, connections: open.map((connection) => ({ ...connection, queue })) });
  }

  /** Releases the held packets and counts them. Rejects if the daemon has died, which has ended the stall early. */
  function release(stall: Stall): Promise<number> {
    stalls.delete(stall);
    return stall.daemon.handle([]).finally(stall.daemon.stop);
  }

  return {
    async begin(fault) {
      const targets = await running(fault.nodes);
      await Promise.all(targets.map((node) => unlessGone(node.pid, () => start(fault, node))));
      return stalledConnections(fault.nodes, stallsOf(fault).flatMap(({ connections }) => connections).length);
    },
    async end(fault) {
      const counts = await Promise.all(stallsOf(fault).map(release));
      return { took: true, how: `${sum(counts)} held packets were released` };
    },
    connectionsOf: (node) => [...stalls].flatMap(({ pid, connections }) => (pid === node.pid ? connections : [])),
  };
}
