/** A UDP socket with the interface of Node's native `UDP` class. The real `dgram.Socket` runs on it. */
import dgram from 'node:dgram';
import type { DatagramSocket, Endpoint } from '../../programs/machine.ts';
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceMethod, undoAll } from '../replace.ts';
import { describeEndpoint, localAddress, statusOf, toIPv4 } from './addresses.ts';
import { SimulatedHandle } from './handle.ts';
import { errorNumber, symbolOf } from './internals.ts';

const largestDatagram = 65_507;

class UdpHandle extends SimulatedHandle {
  /** Set by `dgram.Socket`. */
  onmessage: ((size: number, handle: UdpHandle, message: Buffer, from: object) => void) | undefined;
  #socket: DatagramSocket | undefined;
  #local: Endpoint | undefined;
  #peer: Endpoint | undefined;
  readonly #bufferSizes = { receive: 212_992, send: 212_992 };

  bind(address: string, port: number): number {
    const own = localAddress(this.owner.machine, address);
    if (own === undefined) return errorNumber('EADDRNOTAVAIL');
    const receive = this.owner.bind((bytes: Uint8Array, from: Endpoint) => {
      if (this.#peer !== undefined && (from.address !== this.#peer.address || from.port !== this.#peer.port)) return;
      this.onmessage?.(bytes.length, this, Buffer.from(bytes), {
        address: from.address,
        family: 'IPv4',
        port: from.port,
      });
    });
    return statusOf(() => {
      this.#socket = this.owner.machine.bind({ address: own, port: Number(port) }, receive);
      this.#local = { address, port: this.#socket.port };
    });
  }

  connect(address: string, port: number): number {
    const to = toIPv4(address);
    if (to === undefined) return errorNumber('ENETUNREACH');
    this.#peer = { address: to, port };
    return 0;
  }

  disconnect(): number {
    this.#peer = undefined;
    return 0;
  }

  /** A connected socket passes no port and no address. The result of a completed send is its size plus one. */
  send(_request: unknown, parts: Uint8Array[], _count: number, port: number | boolean, host?: string): number {
    const bytes = Buffer.concat(parts);
    if (bytes.length > largestDatagram) return errorNumber('EMSGSIZE');
    const address = typeof port === 'number' ? toIPv4(host as string) : this.#peer?.address;
    if (address === undefined) return errorNumber('ENETUNREACH');
    this.#socket?.send(bytes, { address, port: this.#peer?.port ?? (port as number) });
    return bytes.length + 1;
  }

  recvStart(): void {
    this.setActive(true);
  }

  recvStop(): void {
    this.setActive(false);
  }

  getsockname(result: object): number {
    return describeEndpoint(result, this.#local);
  }

  getpeername(result: object): number {
    return describeEndpoint(result, this.#peer);
  }

  /** Reads a size if `size` is 0, and otherwise sets it. Linux doubles the value. */
  bufferSize(size: number, isReceive: boolean): number {
    const buffer = isReceive ? 'receive' : 'send';
    if (size > 0) this.#bufferSizes[buffer] = size * 2;
    return this.#bufferSizes[buffer];
  }

  /** All nodes are one hop apart, so any limit is enough. */
  setTTL(): number {
    return 0;
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  override close(): void {
    this.#socket?.close();
    super.close();
  }
}

interface NativeHandle {
  readonly lookup: unknown;
  hasRef(): boolean;
  close(): void;
}

/** Replaces the native handle that the socket was created with. It has no file descriptor before it is bound. */
function simulateHandle(owner: NodeProcess, socket: dgram.Socket): void {
  const state = Reflect.get(socket, symbolOf(socket, 'state symbol')) as { handle: NativeHandle | null };
  const native = state.handle;
  if (native === null || native instanceof UdpHandle) return;
  const ownerKey = symbolOf(native, 'owner_symbol');
  const simulated = Object.assign(new UdpHandle(owner, 'UDPWrap'), { lookup: native.lookup, [ownerKey]: socket });
  if (!native.hasRef()) simulated.unref();
  native.close();
  state.handle = simulated;
}

const groupMethods = [
  'addMembership',
  'addSourceSpecificMembership',
  'dropMembership',
  'dropSourceSpecificMembership',
  'setBroadcast',
  'setMulticastInterface',
  'setMulticastLoopback',
  'setMulticastTTL',
];

export const datagramPatch: Patch = () => {
  const methods = dgram.Socket.prototype as unknown as Record<string, (...parameters: unknown[]) => unknown>;
  const before = (name: string, prepare: (owner: NodeProcess, socket: dgram.Socket) => void): (() => void) =>
    replaceMethod(
      methods,
      name,
      (original) =>
        function (this: dgram.Socket, ...parameters) {
          const owner = currentProcess();
          if (owner !== undefined) prepare(owner, this);
          return original?.apply(this, parameters);
        },
    );
  return undoAll([
    // `send` and `connect` call `bind` first.
    ...['bind', 'bindSync', 'connectSync']
      .filter((name) => name in methods)
      .map((name) => before(name, simulateHandle)),
    ...groupMethods.map((name) =>
      before(name, (owner) => owner.refuse(`dgram.Socket.${name}`, 'Send to each node by its name instead.')),
    ),
  ]);
};
