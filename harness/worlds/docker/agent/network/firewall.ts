/**
 * iptables rules for partitions, loss, duplication and queueing. They live in dedicated chains inside the nodes'
 * network namespaces. No other rules are changed, and none on the host.
 *
 * A one-way cut is enforced at both the sender and the receiver. A restarted node gets a fresh namespace without rules,
 * so the other end holds the cut until they are reinstalled.
 *
 * UDP is dropped only at the receiver, so a few datagrams may get through in that interval. Dropping at the sender
 * would return EPERM, which no real network does, and a failure detector such as memberlist would then suspect no node.
 *
 * Loss is applied only at the receiver too. TCP treats a segment that its own firewall drops as not yet sent, and sends it
 * again without a timeout or backoff.
 */

import type { NodeId } from '#harness/core/model/types';
import type { Drop, NodeLocation } from '../protocol.ts';
import type { LookupRule } from './lookups.ts';
import { queueNumber } from './queue.ts';
import type { StalledConnection } from './stalls.ts';

/** The chain names include the run id to avoid collisions. */
const chains = (run: string): { readonly into: string; readonly out: string; readonly twice: string } => ({
  into: `PP-${run}-IN`,
  out: `PP-${run}-OUT`,
  twice: `PP-${run}-TWICE`,
});

/** Merges several lists of drops and removes duplicates. */
export function union(grudges: Iterable<readonly Drop[]>): Drop[] {
  const seen = new Map<string, Drop>();
  for (const drops of grudges) for (const drop of drops) seen.set(drop.join(' '), drop);
  return [...seen.values()];
}

/** What happens to the packets between a node and one other container. */
export interface PeerRules {
  /** The share of incoming packets to drop. */
  readonly loss: number;
  /** Whether outgoing packets pass through the daemon in `queue.ts` while it is running. */
  readonly queued: boolean;
  /** The same for incoming packets. */
  readonly queuedIncoming?: boolean;
  /** The share of outgoing packets to duplicate. Undefined if duplication was never used, which leaves the mangle table alone. */
  readonly twice: number | undefined;
}

const untouched: PeerRules = { loss: 0, queued: false, twice: undefined };
/** Marks both copies of a duplicated packet, so that the copy is not duplicated again. */
const mark = '0x5050';
const toQueue = (number: number): string => `-j NFQUEUE --queue-num ${number} --queue-bypass`;

/**
 * The input for `iptables-restore --noflush` that atomically gives `node` exactly these rules. Declaring a chain
 * empties it, and nothing takes effect before COMMIT.
 */
export function rulesFor(
  node: NodeId,
  drops: readonly Drop[],
  nodes: Readonly<Record<NodeId, NodeLocation>>,
  run: string,
  rulesOf: (peer: NodeId) => PeerRules = () => untouched,
  stalled: readonly StalledConnection[] = [],
  lookups?: LookupRule,
): string {
  const { into, out, twice: doubled } = chains(run);
  const address = (id: NodeId): string => {
    const place = nodes[id];
    if (place === undefined) throw new Error(`there is no node ${id}`);
    return place.address;
  };
  const others = Object.keys(nodes).flatMap((id) => (id === node ? [] : [{ id, ...rulesOf(id) }]));
  const lines = ['*filter', `:${into} - [0:0]`, `:${out} - [0:0]`];
  for (const [from, to] of drops) {
    if (to === node) lines.push(`-A ${into} -s ${address(from)} -j DROP`);
    if (from === node) lines.push(`-A ${out} -d ${address(to)} ! -p udp -j DROP`);
  }
  // Docker has changed the port by now. The sender of a dropped datagram gets an error at once.
  if (lookups !== undefined)
    lines.push(
      `-A ${out} -d ${lookups.server} -p udp ${lookups.delay === undefined ? '-j DROP' : toQueue(queueNumber)}`,
    );
  for (const { peerAddress, peerPort, port, queue } of stalled) {
    lines.push(`-A ${into} -s ${peerAddress} -p tcp --sport ${peerPort} --dport ${port} ${toQueue(queue)}`);
  }
  for (const { id, loss, queued, queuedIncoming } of others) {
    if (loss > 0) lines.push(`-A ${into} -s ${address(id)} ${chance(loss)} -j DROP`);
    if (queued) lines.push(`-A ${out} -d ${address(id)} ${toQueue(queueNumber)}`);
    if (queuedIncoming) lines.push(`-A ${into} -s ${address(id)} ${toQueue(queueNumber)}`);
  }
  if (others.some(({ twice }) => twice !== undefined)) {
    lines.push('COMMIT', '*mangle', `:${doubled} - [0:0]`);
    for (const { id, twice = 0 } of others) {
      if (twice === 0) continue;
      const to = `-A ${doubled} -d ${address(id)}`;
      lines.push(
        `${to} -m mark --mark ${mark} -j RETURN`,
        `${to} ${chance(twice)} -j MARK --set-mark ${mark}`,
        `${to} -m mark --mark ${mark} -j TEE --gateway ${address(id)}`,
      );
    }
  }
  return [...lines, 'COMMIT', ''].join('\n');
}

const chance = (share: number): string => `-m statistic --mode random --probability ${share.toFixed(9)}`;

/** An idempotent shell command that routes all packets of a namespace through the run's chains first. */
export function hookChains(run: string): string {
  const { into, out } = chains(run);
  return [hook('filter', 'INPUT', into), hook('filter', 'OUTPUT', out)].join('; ');
}

/** Like `hookChains`, for the duplication chain, which few runs need. */
export const hookDuplication = (run: string): string => hook('mangle', 'POSTROUTING', chains(run).twice);

const hook = (table: string, parent: string, chain: string): string =>
  `iptables -w -t ${table} -C ${parent} -j ${chain} 2>/dev/null || iptables -w -t ${table} -I ${parent} 1 -j ${chain}`;
