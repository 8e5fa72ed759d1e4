import type { Endpoint, Listener, Stream, StreamEvents } from '../../programs/machine.ts';
import type { NodeProcess } from '../process.ts';
import { describeEndpoint, localAddress, statusOf } from './addresses.ts';
import { SimulatedHandle } from './handle.ts';
import { errorNumber } from './internals.ts';
import { TcpHandle } from './tcp-handle.ts';

/** A listening TCP socket with the interface of Node's native `TCP` class. The real `net.Server` runs on it. */
export class ListenerHandle extends SimulatedHandle {
  /** Set by `net.Server`. */
  onconnection: ((status: number, connection: TcpHandle) => void) | undefined;
  #at: Endpoint;
  #listener: Listener | undefined;

  constructor(owner: NodeProcess, at: Endpoint) {
    super(owner, 'TCPServerWrap');
    this.#at = at;
  }

  listen(): number {
    const { machine } = this.owner;
    const address = localAddress(machine, this.#at.address);
    if (address === undefined) return errorNumber('EADDRNOTAVAIL');
    const accept = (stream: Stream): StreamEvents => {
      const connection = new TcpHandle(this.owner);
      const events = connection.accept(stream, this.#at.address.includes(':'));
      // In a tick, so that the machine has the connection's callbacks even if a listener throws.
      this.owner.process.nextTick(() => this.onconnection?.(0, connection));
      return events;
    };
    return statusOf(() => {
      this.#listener = machine.listen({ address, port: this.#at.port }, accept);
      this.#at = { address: this.#at.address, port: this.#listener.port };
      this.setActive(true);
    });
  }

  getsockname(result: object): number {
    return describeEndpoint(result, this.#at);
  }

  override close(done?: () => void): void {
    this.#listener?.close();
    this.#listener = undefined;
    super.close(done);
  }
}
