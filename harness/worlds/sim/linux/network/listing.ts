/** The sockets of a kernel, as `kernel/sockets/listing.c` lists them. */

export const Family = { unix: 1, ipv4: 2, ipv6: 10 } as const;
export const SocketType = { stream: 1, datagram: 2 } as const;
export const TcpState = { established: 1, listen: 10 } as const;

export interface SocketEnd {
  /** In network order: 4 bytes for IPv4, and 16 for IPv6. */
  readonly ip: Buffer;
  readonly port: number;
}

export interface ListedSocket {
  readonly family: number;
  readonly type: number;
  readonly state: number;
  readonly inode: number;
  readonly peerInode: number;
  /** In bytes, or the waiting connections of a listener. */
  readonly unread: number;
  readonly backlog: number;
  readonly local: SocketEnd;
  readonly remote: SocketEnd;
  /** Of a Unix socket. A path ends with a zero byte, and an abstract name begins with one. */
  readonly name: Buffer;
}

const entrySize = 168;
const nameOffset = 56;

export function readListing(bytes: Buffer): ListedSocket[] {
  return Array.from({ length: bytes.length / entrySize }, (_, index) => {
    const entry = Buffer.from(bytes.subarray(index * entrySize, (index + 1) * entrySize));
    const word = (position: number): number => entry.readUInt32LE(4 * position);
    const endAt = (position: number): SocketEnd => ({
      ip: ipOf(word(0), word(position), word(position + 2) === 1),
      port: word(position + 1),
    });
    return {
      family: word(0),
      type: word(1),
      state: word(2),
      inode: word(3),
      peerInode: word(4),
      unread: word(5),
      backlog: word(6),
      local: endAt(7),
      remote: endAt(10),
      name: entry.subarray(nameOffset, nameOffset + word(13)),
    };
  });
}

function ipOf(family: number, ip: number, isIpv6: boolean): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32BE(isIpv6 ? 0 : 0xffff, 8);
  bytes.writeUInt32BE(isIpv6 ? Number(ip !== 0) : ip, 12);
  return family === Family.ipv6 ? bytes : bytes.subarray(12);
}
