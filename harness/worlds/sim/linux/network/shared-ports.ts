/** The TCP or UDP ports that a kernel's sockets hold on the simulated network. With SO_REUSEPORT, several share one. */
import type { Endpoint } from '../../programs/machine.ts';

export const anyAddress = '0.0.0.0';

interface Closable {
  close(): void;
}

export interface Member {
  readonly id: number;
  readonly at: Endpoint;
}

interface Port<Bound, Socket> {
  readonly name: string;
  readonly sockets: Socket[];
  readonly bound: Bound;
}

export class SharedPorts<Bound extends Closable, Socket extends Member> {
  private readonly ownAddress: string;
  private readonly byId = new Map<number, Port<Bound, Socket>>();

  constructor(ownAddress: string) {
    this.ownAddress = ownAddress;
  }

  /** @param open is called for the first socket on a port, with the list that later ones join */
  join(socket: Socket, open: (at: Endpoint, sockets: readonly Socket[]) => Bound): void {
    // Loopback traffic stays in the kernel, so a socket for all addresses leaves room for one on 127.0.0.1.
    const at = socket.at.address === anyAddress ? { ...socket.at, address: this.ownAddress } : socket.at;
    const name = `${at.address}:${at.port}`;
    const sockets: Socket[] = [];
    const port = [...this.byId.values()].find((other) => other.name === name) ?? {
      name,
      sockets,
      bound: open(at, sockets),
    };
    port.sockets.push(socket);
    this.byId.set(socket.id, port);
  }

  leave(id: number): void {
    const port = this.byId.get(id);
    if (port === undefined) return;
    this.byId.delete(id);
    port.sockets.splice(
      port.sockets.findIndex((socket) => socket.id === id),
      1,
    );
    if (port.sockets.length === 0) port.bound.close();
  }

  socketOf(id: number): Socket | undefined {
    return this.byId.get(id)?.sockets.find((socket) => socket.id === id);
  }

  boundOf(id: number): Bound | undefined {
    return this.byId.get(id)?.bound;
  }
}
