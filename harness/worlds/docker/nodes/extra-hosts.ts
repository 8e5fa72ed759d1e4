/** Keeps `extra_hosts` from leading to the host, where a run's load could reach the user's own database. */
import { networkInterfaces } from 'node:os';

/** @param entry `name=address` */
export function namesTheHost(entry: string): boolean {
  const [, address] = partsOf(entry);
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  // The default bridge is not listed while no container uses it.
  const gateways = ['host-gateway', '172.17.0.1'];
  return gateways.includes(address) || own.some((other) => !other.internal && other.address === address);
}

/** The entry in the engine's syntax. No container has the address .2 of a run's network. */
export function extraHost(entry: string, containerAddress: string): string {
  const [name, address] = partsOf(entry);
  return `${name}:${namesTheHost(entry) ? containerAddress.replace(/\d+$/, '2') : address}`;
}

function partsOf(entry: string): readonly [name: string, address: string] {
  const [name = '', address = ''] = entry.split('=');
  return [name, address.replace(/^\[|\]$/g, '')];
}
