/** UDP sockets. A lost datagram disappears without an error. So does one that reaches a closed port, unless its sender asks. */
import type { ProgramHost } from '../host.ts';
import type { DatagramSocket, Endpoint } from '../machine.ts';
import type { ProgramProcess } from '../process.ts';
import { headerSize, type IpPacket, isLoopback, loopback } from './internet.ts';

export type Receiver = (bytes: Uint8Array, from: Endpoint) => void;

/** How much a socket's receive buffer holds while its process is paused. Linux's default. */
const receiveBufferSize = 212_992;

export function bind(process: ProgramProcess, at: Endpoint, receive: Receiver): DatagramSocket {
  if (!process.isAlive) return { port: at.port, send() {}, close() {} };
  const { host, handles } = process;
  const { internet, scheduler, journal } = host.kernel;
  let buffered = 0;
  const { port, release } = host.udpPorts.bind(at, (bytes, from) => {
    if (buffered >= receiveBufferSize) return;
    buffered += bytes.length + headerSize;
    process.post(() => {
      buffered -= bytes.length + headerSize;
      if (handles.has(socket)) receive(bytes, from);
    });
  });
  // ICMP's "port unreachable".
  const sendRefusal = (peer: ProgramHost, refused: () => void): void =>
    internet.network.send({
      from: peer.index,
      to: host.index,
      sentAt: scheduler.now,
      body: null,
      size: headerSize,
      arrive: () => process.post(() => handles.has(socket) && refused()),
      lose() {},
    });
  const socket: DatagramSocket = {
    port,
    send(bytes, given, refused) {
      const to = internet.translate(host, given);
      const peer = internet.route(host, to.address);
      if (peer === undefined || !handles.has(socket)) return;
      internet.contact(host, to.address);
      const copy = Buffer.from(bytes);
      const datagram: IpPacket = {
        from: host.index,
        to: peer.index,
        sentAt: scheduler.now,
        body: null,
        size: copy.length + headerSize,
        arrive() {
          journal.received(peer, host, port, copy);
          const address = isLoopback(to.address) ? loopback : host.address;
          const receiver = peer.udpPorts.find(to);
          if (receiver === undefined) {
            if (refused !== undefined) sendRefusal(peer, refused);
            return;
          }
          receiver(Buffer.from(copy), { address, port });
          for (const listener of internet.dataListeners) listener(host.id, peer.id);
        },
        lose() {},
      };
      internet.count(datagram, 'udp');
      internet.network.send(datagram);
    },
    close() {
      handles.delete(socket);
      release();
    },
  };
  handles.add(socket);
  return socket;
}
