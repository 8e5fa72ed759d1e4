/** Where a node listens, and how many TCP connections it holds at a port, as the kernel lists them for the node's network. */
import { readFileSync } from 'node:fs';
import type { Listener } from '../protocol.ts';

/** @param pid of any process in the node's network namespace */
export const countConnections = (pid: number, port: number): number =>
  ['tcp', 'tcp6'].reduce((sum, table) => sum + countIn(readTable(`/proc/${pid}/net/${table}`), port), 0);

/** Lines as in proc(5): number, local address and port in hexadecimal, remote ones, state; 01 is ESTABLISHED. */
export function countIn(table: string, port: number): number {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local, , state]) => state === '01' && local?.endsWith(wanted) === true).length;
}

/** @param pid of any process in the node's network namespace */
export const findListeners = (pid: number): Listener[] =>
  ['tcp', 'tcp6'].flatMap((table) => listenersIn(readTable(`/proc/${pid}/net/${table}`)));

/** The engine's own, which answers for names in every container. */
const nameServer = '0B00007F';

/** In the same lines 0A is LISTEN; addresses are words of four bytes, each from the last to the first. */
export function listenersIn(table: string): Listener[] {
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, place = '', , state]) => {
      const [address = '', port = ''] = place.split(':');
      if (state !== '0A' || address === nameServer) return [];
      const isLocal = /^([0-9A-F]{6}7F|0{24}01000000|0{16}FFFF0000[0-9A-F]{6}7F)$/.test(address);
      return [{ port: Number.parseInt(port, 16), local: isLocal }];
    });
}

/** A machine without IPv6 has no table for it. */
function readTable(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
