/** The kernel has IPv4 addresses as numbers, and the simulator's network has them as text. */
import type { Endpoint } from '../../programs/machine.ts';

/** As in Docker. */
export const nameServer = '127.0.0.11';

export const ipBytes = (address: string): Buffer => Buffer.from(address.split('.').map(Number));

export const ipNumber = (address: string): number => ipBytes(address).readUInt32BE();

export const endpointOf = (ip: number, port: number): Endpoint => ({
  address: [24, 16, 8, 0].map((shift) => (ip >>> shift) & 0xff).join('.'),
  port,
});
