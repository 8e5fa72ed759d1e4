/** Opens TCP connections: listeners and the three-way handshake. */
import type { Endpoint, Listener, Machine, Stream, StreamEvents } from '../machine.ts';
import type { ProgramProcess } from '../process.ts';
import { isLoopback, loopback } from './internet.ts';
import { Socket } from './socket.ts';

/** A listening port. */
export interface Acceptor {
  /** Whether its backlog has room for another connection. */
  hasRoom(): boolean;
  /** Takes over a connection whose handshake is complete. */
  take(socket: Socket): void;
}

export function listen(
  process: ProgramProcess,
  at: Endpoint,
  accept: (stream: Stream) => StreamEvents,
  room = (): number => Number.POSITIVE_INFINITY,
): Listener {
  if (!process.isAlive) return { port: at.port, close() {} };
  const { host, handles } = process;
  // These pile up while the process is paused.
  let unannounced = 0;
  const { port, release } = host.tcpPorts.bind(at, {
    hasRoom: () => unannounced < room(),
    take(socket) {
      socket.adopt(process);
      unannounced++;
      process.post(() => {
        unannounced--;
        if (handles.has(listener)) socket.open(accept(socket));
        else socket.reset();
      });
    },
  });
  const listener: Listener = {
    port,
    close() {
      handles.delete(listener);
      release();
    },
  };
  handles.add(listener);
  return listener;
}

export function connect(
  process: ProgramProcess,
  to: Endpoint,
  events: Parameters<Machine['connect']>[1],
  port = process.host.tcpPorts.ephemeral(),
): Stream {
  const { host } = process;
  const peerHost = host.kernel.internet.route(host, to.address);
  const local = { address: isLoopback(to.address) ? loopback : host.address, port };
  const client = new Socket(host, peerHost ?? host, local, to);
  if (!process.isAlive) {
    client.vanish();
    return client;
  }
  client.adopt(process);
  client.open(events);
  host.kernel.internet.contact(host, to.address);
  if (peerHost === undefined) {
    // The delay keeps a program that retries at once from stopping time.
    const { scheduler } = host.kernel;
    scheduler.at(scheduler.now + 1_000_000, () => client.fail('EHOSTUNREACH'), undefined);
    return client;
  }

  const server = new Socket(peerHost, host, to, local);
  client.peer = server;
  server.peer = client;
  // Linux also holds back a handshake that is under way when the backlog fills up. Here, it is completed.
  server.dropsSyn = () => peerHost.tcpPorts.find(to)?.hasRoom() === false;
  server.onHandshake = (kind) => {
    const acceptor = peerHost.tcpPorts.find(to);
    if (acceptor === undefined) server.reset();
    else if (kind === 'syn') server.sender.signal('syn-ack');
    else acceptor.take(server);
  };
  client.onHandshake = () => {
    client.sender.completeHandshake();
    process.post(() => client.isOpen() && events.connected());
  };
  host.kernel.internet.onConnection?.(client, server);
  client.sender.startHandshake();
  return client;
}
