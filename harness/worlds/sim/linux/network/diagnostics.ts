/**
 * Lists sockets as sock_diag(7) describes, for `ss`. A request's filter is not applied, because `ss` applies it again.
 * The optional attributes, such as timers and the use of memory, are left out, and so are netlink's own sockets.
 */
import { ints, Missing, struct } from '../abi.ts';
import { Family, type ListedSocket, type SocketEnd, SocketType } from './listing.ts';
import { attribute, findAttribute, type NetlinkRequest } from './netlink.ts';

const byFamily = 20;
const internetRequestSize = 56;
/** It has a protocol whose number needs more than a byte. */
const protocolAttribute = 3;
/** By IP protocol. */
const socketTypes: Readonly<Record<number, number>> = { 6: SocketType.stream, 17: SocketType.datagram };
const Show = { name: 1, peer: 4, queues: 0x10 };
const UnixAttribute = { name: 0, peer: 2, queues: 4 };

const encodeUnix = struct(16, { family: [0, 1], type: [1, 1], state: [2, 1], inode: [4, 4], cookie: [8, 4] });

export function describeSockets(request: NetlinkRequest, all: readonly ListedSocket[], uid: number): Buffer[] {
  const { type, isDump, body, message } = request;
  if (type !== byFamily || !isDump)
    throw new Missing('EOPNOTSUPP', `a request ${type} that is not for a list of sockets`);
  const [family, states] = [body.readUInt8(0), body.readUInt32LE(4)];
  const sockets = all.filter((socket) => socket.family === family && states & (1 << socket.state));
  if (family === Family.unix)
    return sockets.map((each) => message(byFamily, ...unixParts(each, body.readUInt32LE(12))));
  const protocol =
    findAttribute(body.subarray(internetRequestSize), protocolAttribute)?.readUInt16LE() ?? body.readUInt8(1);
  const hasPort = ({ port }: SocketEnd, offset: number): boolean => [0, port].includes(body.readUInt16BE(offset));
  return sockets
    .filter((each) => each.type === socketTypes[protocol] && hasPort(each.local, 8) && hasPort(each.remote, 10))
    .map((each) => message(byFamily, ...internetParts(each, uid)));
}

function internetParts(socket: ListedSocket, uid: number): Uint8Array[] {
  const { family, state, local, remote, inode, unread, backlog } = socket;
  const [anyInterface, noTimer] = [0, 0];
  return [
    Uint8Array.of(family, state, noTimer, 0),
    Buffer.from(Uint16Array.of(local.port, remote.port).buffer).swap16(),
    ...[local, remote].map(({ ip }) => Buffer.concat([ip], 16)),
    // The inode also serves as the cookie.
    ints(anyInterface, inode, 0, noTimer, unread, backlog, uid, inode),
  ];
}

function unixParts(socket: ListedSocket, wanted: number): Uint8Array[] {
  const { family, type, state, inode, peerInode, name, unread, backlog } = socket;
  return [
    encodeUnix({ family, type, state, inode, cookie: inode }),
    ...(wanted & Show.name && name.length > 0 ? [attribute(UnixAttribute.name, name)] : []),
    ...(wanted & Show.peer && peerInode !== 0 ? [attribute(UnixAttribute.peer, ints(peerInode))] : []),
    ...(wanted & Show.queues ? [attribute(UnixAttribute.queues, ints(unread, backlog))] : []),
  ];
}
