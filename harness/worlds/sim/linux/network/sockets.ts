/** Connects the kernel's sockets to the simulated network. */
import { sumBy } from 'es-toolkit';
import { milliseconds, seconds } from '#harness/core/model/define';
import { assert } from '#harness/core/util/errors';
import type { DatagramSocket, Endpoint, Listener, Stream, StreamEvents } from '../../programs/machine.ts';
import { Errno } from '../abi.ts';
import type { Notice, Values } from '../link/protocol.ts';
import type { System } from '../system.ts';
import { endpointOf, ipNumber, nameServer } from './addresses.ts';
import { describeSockets } from './diagnostics.ts';
import { answerQuery } from './dns.ts';
import { describeNetwork } from './interfaces.ts';
import { readListing } from './listing.ts';
import { answerNetlink, type NetlinkProtocol } from './netlink.ts';
import { anyAddress, type Member, SharedPorts } from './shared-ports.ts';

interface ListeningSocket extends Member {
  backlog: number;
  /** The connections that the program has not accepted yet. */
  waiting: number;
}

const routeProtocol = 0;

/** The clients' machine, which is the first one, also serves the stubs. */
const stubAddressOf = (own: string): string => own.replace(/\d+$/, '1');

export class Sockets {
  private readonly system: System;
  private readonly streams = new Map<number, Stream>();
  private readonly listeners: SharedPorts<Listener, ListeningSocket>;
  private readonly datagramPorts: SharedPorts<DatagramSocket, Member>;
  private lastAccepted = 0;

  constructor(system: System) {
    this.system = system;
    this.listeners = new SharedPorts(system.machine.address);
    this.datagramPorts = new SharedPorts(system.machine.address);
  }

  /** Returns the local port. */
  connect([id, ip, port, localPort]: Values): number {
    const { machine, post } = this.system;
    const events = { ...this.eventsOf(id), connected: () => post('connected', [id]) };
    const stream = machine.connect(endpointOf(ip, port), events, localPort === 0 ? undefined : localPort);
    this.streams.set(id, stream);
    return stream.local.port;
  }

  take({ type, values, bytes }: Notice): void {
    const [id] = values;
    switch (type) {
      case 'send':
        this.send(id, bytes);
        break;
      case 'set-reading':
        this.streams.get(id)?.setReading(values[1] === 1);
        break;
      case 'keep-alive':
        this.setTimeouts(values);
        break;
      case 'end':
        this.streams.get(id)?.end();
        break;
      case 'close':
        this.close(id, values[1] === 1);
        break;
      case 'listen':
        this.listen(id, endpointOf(values[1], values[2]), values[3]);
        break;
      case 'accepted':
        (this.listeners.socketOf(id) as ListeningSocket).waiting--;
        break;
      case 'bind':
        this.bind(id, endpointOf(values[1], values[2]));
        break;
      case 'send-to':
        this.sendTo(id, endpointOf(values[1], values[2]), bytes, values[3] === 1);
        break;
      default:
        assert(type === 'netlink', `the kernel did not wait for an answer to ${type}`);
        this.answerNetlink(values, bytes);
    }
  }

  private send(id: number, bytes: Buffer): void {
    const { machine, link } = this.system;
    const stream = this.streams.get(id);
    if (stream === undefined) return;
    if (stream.remote.address === stubAddressOf(machine.address) && isTlsHandshake(bytes))
      machine.lack('TLS to a stub');
    if (!stream.write(bytes)) link.add('set-full', [id, 1]);
  }

  private setTimeouts([id, idle, interval, count, userTimeout]: Values): void {
    const stream = this.streams.get(id);
    stream?.setKeepAlive(idle === 0 ? undefined : seconds(idle), { interval: seconds(Math.max(interval, 1)), count });
    stream?.setUserTimeout(userTimeout === 0 ? undefined : milliseconds(userTimeout));
  }

  private listen(id: number, address: Endpoint, backlog: number): void {
    const { machine, post } = this.system;
    const known = this.listeners.socketOf(id);
    if (known !== undefined) {
      known.backlog = backlog;
      return;
    }
    this.listeners.join({ id, at: address, backlog, waiting: 0 }, (at, sockets) => {
      const accept = (stream: Stream): StreamEvents => {
        const listener = machine.random.pick(candidatesAmong(sockets));
        const accepted = --this.lastAccepted;
        listener.waiting++;
        this.streams.set(accepted, stream);
        post('accepted', [listener.id, accepted, ipNumber(stream.remote.address), stream.remote.port]);
        return this.eventsOf(accepted);
      };
      return machine.listen(at, accept, () => sumBy(candidatesAmong(sockets), (each) => roomOf(each)));
    });
  }

  private bind(id: number, address: Endpoint): void {
    const { machine, post } = this.system;
    this.datagramPorts.join({ id, at: address }, (at, sockets) =>
      machine.bind(at, (bytes, from) =>
        post('datagram', [(sockets[0] as Member).id, ipNumber(from.address), from.port], bytes),
      ),
    );
  }

  private sendTo(id: number, to: Endpoint, bytes: Buffer, reportsRefusal: boolean): void {
    const { machine, post } = this.system;
    if (to.address !== nameServer) {
      const refused = (): void => post('failed', [id, new Errno('ECONNREFUSED').number]);
      this.datagramPorts.boundOf(id)?.send(bytes, to, reportsRefusal ? refused : undefined);
      return;
    }
    // Docker's name server forgets a container while it is down.
    const resolve = (name: string): string[] => machine.resolve(name).filter((address) => !machine.isDown(address));
    const delay = machine.lookups.begin();
    const answer = answerQuery(bytes, delay === undefined ? undefined : resolve);
    if (answer === undefined) return;
    const deliver = (): void => post('datagram', [id, ipNumber(nameServer), to.port], answer);
    if (delay) machine.after(delay, deliver);
    else deliver();
  }

  private answerNetlink([id, port, protocol, listingSize]: Values, bytes: Buffer): void {
    const { system } = this;
    const describe: NetlinkProtocol = (request) =>
      protocol === routeProtocol
        ? describeNetwork(system, request)
        : describeSockets(request, readListing(bytes.subarray(0, listingSize)), system.options.uid);
    for (const answer of answerNetlink(system, port, bytes.subarray(listingSize), describe))
      system.link.add('datagram', [id], answer);
  }

  private close(id: number, resets: boolean): void {
    const stream = this.streams.get(id);
    if (resets) stream?.reset();
    else stream?.close();
    this.streams.delete(id);
    this.listeners.leave(id);
    this.datagramPorts.leave(id);
  }

  private eventsOf(id: number): StreamEvents {
    const { post } = this.system;
    return {
      data: (bytes) => post('data', [id], bytes),
      ended: () => post('ended', [id]),
      drained: () => post('set-full', [id, 0]),
      watchesLateReset: true,
      failed: (code) => post('failed', [id, new Errno(code).number]),
    };
  }
}

const isTlsHandshake = (bytes: Buffer): boolean => bytes[0] === 0x16 && bytes[1] === 3 && bytes[5] === 1;

const roomOf = ({ backlog, waiting }: ListeningSocket): number => backlog + 1 - waiting;

/** A listener on the node's own address comes before one on all addresses, and then one with room before a full one. */
function candidatesAmong(sockets: readonly ListeningSocket[]): readonly ListeningSocket[] {
  const exact = sockets.filter(({ at }) => at.address !== anyAddress);
  const matching = exact.length > 0 ? exact : sockets;
  const free = matching.filter((socket) => roomOf(socket) > 0);
  return free.length > 0 ? free : matching;
}
