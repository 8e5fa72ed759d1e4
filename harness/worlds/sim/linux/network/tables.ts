/**
 * The lists of sockets in `/proc/net`. They show no timers and no unsent bytes, and the container's user as each
 * socket's owner.
 */
import type { System } from '../system.ts';
import { Family, type ListedSocket, readListing, type SocketEnd, SocketType, TcpState } from './listing.ts';

const kinds = {
  tcp: { family: Family.ipv4, type: SocketType.stream },
  tcp6: { family: Family.ipv6, type: SocketType.stream },
  udp: { family: Family.ipv4, type: SocketType.datagram },
  udp6: { family: Family.ipv6, type: SocketType.datagram },
};

const acceptsConnections = 0x1_0000;
const UnixState = { unconnected: 1, connected: 3 };
const noPointer = '0'.repeat(16);

/** Returns the text of a file. Call it only while a system call is being answered. */
export function socketTable({ link, options }: System, name: keyof typeof kinds | 'unix'): string {
  const all = readListing(link.perform('sockets').bytes);
  const lines =
    name === 'unix'
      ? unixTable(all.filter(({ family }) => family === Family.unix))
      : internetTable(all, kinds[name], options.uid);
  return lines.map((line) => `${line}\n`).join('');
}

function internetTable(all: readonly ListedSocket[], kind: (typeof kinds)[keyof typeof kinds], uid: number): string[] {
  const isTcp = kind.type === SocketType.stream;
  const addresses =
    kind.family === Family.ipv4
      ? 'local_address rem_address  '
      : `${'local_address'.padEnd(38)}${'remote_address'.padEnd(37)}`;
  const rows = all
    .filter(({ family, type }) => family === kind.family && type === kind.type)
    .map(({ local, remote, state, unread, inode }, index) =>
      [
        `${`${index}`.padStart(4)}: ${endText(local)} ${endText(remote)} ${digits(state, 2)}`,
        `00000000:${digits(unread, 8)} 00:00000000 00000000 ${`${uid}`.padStart(5)}        0 ${inode}`,
        isTcp ? `1 ${noPointer} 100 0 0 10 0` : `2 ${noPointer} 0`,
      ].join(' '),
    );
  const rest = `st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode${isTcp ? '' : ' ref pointer drops'}`;
  return [`  sl  ${addresses} ${rest}`, ...rows];
}

function unixTable(sockets: readonly ListedSocket[]): string[] {
  const rows = sockets.map(({ type, state, inode, name }) => {
    const flags = digits(state === TcpState.listen ? acceptsConnections : 0, 8);
    const connection = digits(state === TcpState.established ? UnixState.connected : UnixState.unconnected, 2);
    const path = name[0] === 0 ? `${name}`.replaceAll('\0', '@') : `${name.subarray(0, -1)}`;
    const row = `${noPointer}: 00000002 00000000 ${flags} ${digits(type, 4)} ${connection} ${`${inode}`.padStart(5)}`;
    return path === '' ? row : `${row} ${path}`;
  });
  return ['Num       RefCount Protocol Flags    Type St Inode Path', ...rows];
}

const digits = (value: number, count: number): string => value.toString(16).toUpperCase().padStart(count, '0');

const endText = ({ ip, port }: SocketEnd): string =>
  `${Buffer.from(ip).swap32().toString('hex').toUpperCase()}:${digits(port, 4)}`;
