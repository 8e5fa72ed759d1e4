/**
 * Partition shapes. As in Jepsen, a grudge maps each node to the nodes whose packets it drops. These functions are
 * pure, so they can be tested without a network.
 */
import type { Grudge } from '../../harness/core/faults/cluster.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import type { Random } from '../../harness/core/util/random.ts';

/** Drops all packets between different groups. */
export function separate(groups: readonly (readonly NodeId[])[]): Grudge {
  const all = groups.flat();
  return new Map(groups.flatMap((group) => group.map((node) => [node, all.filter((other) => !group.includes(other))])));
}

/** Splits the nodes into a majority and a minority, such as three and two. Two nodes are split one and one. */
export function halves(nodes: readonly NodeId[], random: Random): [larger: NodeId[], smaller: NodeId[]] {
  const shuffled = random.shuffle(nodes);
  const majority = nodes.length === 2 ? 1 : Math.floor(nodes.length / 2) + 1;
  return [shuffled.slice(0, majority), shuffled.slice(majority)];
}

/**
 * Arranges the nodes in a ring, so that each sees a different majority made of its neighbors. Returns `undefined` for
 * fewer than four nodes, which would all be neighbors.
 */
export function majoritiesRing(nodes: readonly NodeId[], random: Random): Grudge | undefined {
  const ring = random.shuffle(nodes);
  const size = ring.length;
  const reach = Math.ceil(Math.floor(size / 2) / 2);
  if (2 * reach + 1 >= size) return undefined;
  const distance = (a: number, b: number): number => Math.min((a - b + size) % size, (b - a + size) % size);
  return new Map(ring.map((node, index) => [node, ring.filter((_, other) => distance(index, other) > reach)]));
}

/** Two separated groups, and one node that is connected to both. Returns `undefined` for fewer than three nodes. */
export function bridge(
  nodes: readonly NodeId[],
  random: Random,
): { grudge: Grudge; middle: NodeId; groups: [NodeId[], NodeId[]] } | undefined {
  if (nodes.length < 3) return undefined;
  const [middle, ...rest] = random.shuffle(nodes) as [NodeId, ...NodeId[]];
  const half = Math.ceil(rest.length / 2);
  const groups: [NodeId[], NodeId[]] = [rest.slice(0, half), rest.slice(half)];
  return { grudge: separate(groups), middle, groups };
}

/** The node can send, but receives nothing. */
export const deaf = (node: NodeId, nodes: readonly NodeId[]): Grudge =>
  new Map([[node, nodes.filter((other) => other !== node)]]);

/** The node can receive, but all packets that it sends are dropped. */
export const mute = (node: NodeId, nodes: readonly NodeId[]): Grudge =>
  new Map(nodes.filter((other) => other !== node).map((other) => [other, [node]]));
