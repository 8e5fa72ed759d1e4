/** Each container has two addresses on the run's network. A node that is recreated with a new address alternates between them. */
import { isIPv4 } from 'node:net';
import { range } from 'es-toolkit';
import type { NodeId } from '#harness/core/model/types';

/** Half of the addresses .11 to .254. In a run with more containers, some have no second address. */
const spareOffset = 122;

export const spareAddressOf = (first: string): string =>
  first.replace(/\d+$/, (last) => String(Number(last) + spareOffset));

/** @param firstAddresses the address with which each container starts */
export function containersByAddress(firstAddresses: Readonly<Record<NodeId, string>>): Map<string, NodeId> {
  const firsts = Object.entries(firstAddresses).map(([id, address]) => [address, id] as const);
  const spares = firsts
    .map(([address, id]) => [spareAddressOf(address), id] as const)
    .filter(([address]) => firsts.length <= spareOffset && isIPv4(address));
  return new Map([...spares, ...firsts]);
}

/** @param fixed by container. One without a fixed address gets the next that is free. */
export function addressesIn(prefix: string, fixed: ReadonlyMap<NodeId, string | undefined>): Record<NodeId, string> {
  const taken = [...fixed.values()];
  const free = range(11, 11 + 2 * fixed.size)
    .map((host) => `${prefix}.${host}`)
    .filter((address) => !taken.includes(address));
  return Object.fromEntries([...fixed].map(([id, address]) => [id, address ?? (free.shift() as string)]));
}
