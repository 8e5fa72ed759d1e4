/** Reads a node's listening ports and established TCP connections from the kernel's tables. */

import { readFileSync } from 'node:fs';
import { sumBy } from 'es-toolkit';
import type { OpenPort } from '#harness/worlds/common/start-up/model';

/** @param pid any process in the node's network namespace */
export const countConnections = (pid: number, port: number): number =>
  sumBy(['tcp', 'tcp6'], (table) => countIn(readTable(`/proc/${pid}/net/${table}`), port));

/** Parses a proc(5) table: index, local address and port in hexadecimal, remote address, state (01 is ESTABLISHED). */
export function countIn(table: string, port: number): number {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local, , state]) => state === '01' && local?.endsWith(wanted) === true).length;
}

/** @param pid any process in the node's network namespace */
export const findListeners = (pid: number): OpenPort[] =>
  ['tcp', 'tcp6'].flatMap((table) => listenersIn(readTable(`/proc/${pid}/net/${table}`)));

/** The address of the engine's DNS server, which listens in every container. */
const nameServer = '0B00007F';

/** The ports on which other containers can connect, by the name that a descriptor of each socket has in `/proc`. */
export function findListeningSockets(pid: number): Map<string, number> {
  const sockets = ['tcp', 'tcp6'].flatMap((table) => socketsIn(readTable(`/proc/${pid}/net/${table}`)));
  return new Map(sockets.filter(({ local }) => !local).map(({ inode, port }) => [`socket:[${inode}]`, port]));
}

export const listenersIn = (table: string): OpenPort[] => socketsIn(table).map(({ port, local }) => ({ port, local }));

/** State 0A is LISTEN. Addresses are little-endian 4-byte words. */
function socketsIn(table: string): (OpenPort & { readonly inode: string })[] {
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, place = '', , state, ...rest]) => {
      const [address = '', port = ''] = place.split(':');
      if (state !== '0A' || address === nameServer) return [];
      const isLocal = /^([0-9A-F]{6}7F|0{24}01000000|0{16}FFFF0000[0-9A-F]{6}7F)$/.test(address);
      return [{ port: Number.parseInt(port, 16), local: isLocal, inode: rest[5] ?? '' }];
    });
}

/** The IPv4 addresses that have, or recently had, a connection to one of the node's listening ports. */
export const findCallers = (pid: number): string[] =>
  ['tcp', 'tcp6'].flatMap((table) => callersIn(readTable(`/proc/${pid}/net/${table}`)));

export function callersIn(table: string): string[] {
  const ports = new Set(listenersIn(table).map(({ port }) => port));
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, local = '', remote = '', state]) => {
      if (state === '0A' || !ports.has(portIn(local))) return [];
      return [addressIn(remote)];
    });
}

export interface TcpConnection {
  readonly port: number;
  readonly peerAddress: string;
  readonly peerPort: number;
}

/** The node's established connections. */
export const findConnections = (pid: number): TcpConnection[] =>
  ['tcp', 'tcp6']
    .flatMap((table) => readTable(`/proc/${pid}/net/${table}`).split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter(([, , , state]) => state === '01')
    .map(([, local = '', remote = '']) => ({
      port: portIn(local),
      peerAddress: addressIn(remote),
      peerPort: portIn(remote),
    }));

const portIn = (place: string): number => Number.parseInt(place.slice(-4), 16);

/** In `tcp6`, the last word of a mapped address is the IPv4 address. */
const addressIn = (place: string): string => Buffer.from(place.slice(-13, -5), 'hex').reverse().join('.');

/** A host without IPv6 has no `tcp6` table. */
function readTable(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
