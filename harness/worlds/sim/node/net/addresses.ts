/** Simulated nodes have only IPv4. The IPv6 addresses that programs commonly use stand for their IPv4 counterparts. */
import type { Endpoint, Machine } from '../../programs/machine.ts';
import { errorNumber } from './internals.ts';

/** Returns `undefined` for an IPv6 address that has no counterpart. */
export function toIPv4(address: string): string | undefined {
  if (!address.includes(':')) return address;
  if (/^[0:]+$/.test(address)) return '0.0.0.0';
  if (/^[0:]+1$/.test(address)) return '127.0.0.1';
  return /^::ffff:([\d.]+)$/i.exec(address)?.[1];
}

/** An endpoint as an IPv6 socket reports it. */
export const toIPv6 = ({ address, port }: Endpoint): Endpoint => ({ address: `::ffff:${address}`, port });

/** The IPv4 form of `address` if the node can bind to it. */
export function localAddress(machine: Machine, address: string): string | undefined {
  const own = toIPv4(address);
  return own === '0.0.0.0' || own === machine.address || own?.startsWith('127.') ? own : undefined;
}

/** Fills in the result of `getsockname` or `getpeername`, and returns their status. */
export function describeEndpoint(result: object, endpoint: Endpoint | undefined): number {
  if (endpoint === undefined) return errorNumber('ENOTCONN');
  const { address, port } = endpoint;
  Object.assign(result, { address, family: address.includes(':') ? 'IPv6' : 'IPv4', port });
  return 0;
}

/** Runs `bind`, and returns 0 or the number of the error with which the machine rejected it. */
export function statusOf(bind: () => void): number {
  try {
    bind();
    return 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    return errorNumber('EADDRINUSE');
  }
}
