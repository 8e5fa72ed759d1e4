/** Each container has two addresses on the run's network. A node that is recreated with a new address alternates between them. */
import type { NodeId } from '#harness/core/model/types';

/** Half of the addresses .11 to .254. In a run with more containers, some have no second address. */
const spareOffset = 122;

export const spareAddressOf = (first: string): string =>
  first.replace(/\d+$/, (last) => String(Number(last) + spareOffset));

/** @param firstAddresses the address with which each container starts */
export function containersByAddress(firstAddresses: Readonly<Record<NodeId, string>>): Map<string, NodeId> {
  const firsts = Object.entries(firstAddresses).map(([id, address]) => [address, id] as const);
  const spares =
    firsts.length > spareOffset ? [] : firsts.map(([address, id]) => [spareAddressOf(address), id] as const);
  return new Map([...firsts, ...spares]);
}
