/** Names, addresses and routing between simulated machines, on top of the simulator's network and its faults. */
import type { LinkTraffic } from '#harness/core/faults/cluster';
import type { NodeId } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import type { Random } from '#harness/core/util/random';
import { createNetwork, type Envelope, type SimNetwork } from '../../network/network.ts';
import type { NetworkOptions } from '../../options.ts';
import type { Scheduler } from '../../scheduler.ts';
import type { ProgramHost } from '../host.ts';
import type { Endpoint } from '../machine.ts';
import type { Sender } from './sender.ts';
import type { Socket } from './socket.ts';

/** A TCP segment or a UDP datagram. */
export interface IpPacket extends Envelope {
  /** The direction of a TCP connection to which it belongs. */
  readonly sender?: Sender;
  arrive(): void;
  lose(): void;
}

/** The bytes of Ethernet, IP and TCP headers, which count against a bandwidth limit. */
export const headerSize = 66;

export const loopback = '127.0.0.1';

/** From TEST-NET-1 (RFC 5737), which no real host uses. */
export const addressOf = (index: number): string => `192.0.2.${index + 1}`;
const maxAddresses = 254;
/** A machine that changes its address alternates between its first and the one that is this much higher. */
const spareOffset = maxAddresses / 2;

/**
 * Some servers trust or announce only private addresses, as Docker's are. Clients are still given those of `addressOf`, because a
 * driver with native code would leave the simulation, and a private address may belong to a real host.
 */
const privateAddressOf = (index: number): string => `10.254.254.${index + 1}`;

export const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '0.0.0.0';

interface Traffic {
  packets: number;
  tcpPackets: number;
  isCaller: boolean;
}

interface Stall {
  readonly senders: ReadonlySet<Sender | undefined>;
  readonly held: IpPacket[];
}

export class Internet {
  readonly hosts: ProgramHost[] = [];
  readonly network: SimNetwork<IpPacket>;
  readonly scheduler: Scheduler;
  /** Decides where TCP splits a stream into segments. */
  readonly random: Random;
  /** Is told of each new connection, before its handshake. */
  onConnection: ((caller: Socket, callee: Socket) => void) | undefined;
  /** Is told of each name that a machine looks up in vain. */
  onUnknownName: ((host: ProgramHost, name: string) => void) | undefined;
  /** Each is asked about every data segment that arrives. If one returns true, the connection is reset. */
  readonly resetters = new Set<(from: ProgramHost, to: ProgramHost) => boolean>();
  /** Each is asked about all data that reaches a socket. If one returns true, the socket drops that and all that follows. */
  readonly silencers = new Set<(socket: Socket) => boolean>();
  /** Each is told whenever data reaches a socket. */
  readonly dataListeners = new Set<(from: NodeId, to: NodeId) => void>();
  private readonly stalls = new Set<Stall>();
  private readonly maxHosts: number;
  /** The address that a machine sees as its own. */
  readonly ownAddressOf: (index: number) => string;
  private readonly byAddress = new Map<string, ProgramHost>();
  private readonly byClientAddress = new Map<string, ProgramHost>();
  private readonly names = new Map<string, string[]>([['localhost', [loopback]]]);
  /** The machines that each one has looked up, connected to or sent a datagram to. */
  private readonly contacts = new Map<ProgramHost, Set<ProgramHost>>();
  /** Indexed by `from * maxHosts + to`. */
  private readonly traffic: Traffic[];

  constructor(maxHosts: number, scheduler: Scheduler, random: Random, options: NetworkOptions, isPrivate = false) {
    assert(maxHosts <= maxAddresses, `a simulation has at most ${maxAddresses} machines`);
    this.maxHosts = maxHosts;
    this.ownAddressOf = isPrivate ? privateAddressOf : addressOf;
    this.scheduler = scheduler;
    this.random = random.split('segments');
    this.traffic = Array.from({ length: maxHosts ** 2 }, () => ({ packets: 0, tcpPackets: 0, isCaller: false }));
    this.network = createNetwork<IpPacket>(maxHosts, scheduler, random.split('network'), options, {
      arrive: (packet) => this.deliver(packet),
      lose: (packet) => packet.lose(),
    });
  }

  add(host: ProgramHost, aliases: readonly string[]): void {
    assert(this.hosts.length < this.maxHosts, `this simulation has room for ${this.maxHosts} machines`);
    this.hosts.push(host);
    for (const address of [host.address, addressOf(host.index)]) this.byAddress.set(address, host);
    this.byClientAddress.set(addressOf(host.index), host);
    this.name(host, [host.id, ...aliases]);
  }

  /** Nothing answers at its old address, except that the clients go on using the one that they were given. It must be down. */
  changeAddress(host: ProgramHost): void {
    assert(
      this.hosts.length <= spareOffset,
      `only in a simulation of up to ${spareOffset} machines can one change its address`,
    );
    const [old, first] = [host.address, this.ownAddressOf(host.index)];
    host.address = old === first ? this.ownAddressOf(host.index + spareOffset) : first;
    this.byAddress.delete(old);
    this.byAddress.set(host.address, host);
    for (const [name, addresses] of this.names)
      this.names.set(
        name,
        addresses.map((address) => (address === old ? host.address : address)),
      );
  }

  name(host: ProgramHost, names: readonly string[]): void {
    for (const name of new Set(names.map((each) => each.toLowerCase()))) {
      this.names.set(name, [...this.resolve(name), host.address]);
    }
  }

  resolve(name: string): readonly string[] {
    return this.names.get(name.toLowerCase()) ?? [];
  }

  /** The machine that receives what `from` sends to `address`. */
  route(from: ProgramHost, address: string): ProgramHost | undefined {
    return isLoopback(address) ? from : this.byAddress.get(address);
  }

  /** Notes that `from` has asked for the machine with this address, whether or not it was there. */
  contact(from: ProgramHost, address: string): void {
    const to = this.route(from, address);
    if (to !== undefined) this.contacts.set(from, (this.contacts.get(from) ?? new Set()).add(to));
  }

  /**
   * The machines that `host` has contacted, directly or through others such as a proxy, and those that have contacted it.
   *
   * @param isClient tells the machines of clients, whose own contacts do not count
   */
  partnersOf(host: ProgramHost, isClient: (host: ProgramHost) => boolean): ProgramHost[] {
    const contactsOf = (one: ProgramHost): ProgramHost[] => (isClient(one) ? [] : [...(this.contacts.get(one) ?? [])]);
    const reached = new Set([host]);
    for (const one of reached) for (const next of contactsOf(one)) reached.add(next);
    return this.hosts.filter((other) => other !== host && (reached.has(other) || contactsOf(other).includes(host)));
  }

  /** Replaces an address that clients are given by the machine's own. */
  translate(from: ProgramHost, { address, port }: Endpoint): Endpoint {
    const isClient = from.index === 0 || from.isClient;
    const host = this.byAddress.get(address) ?? (isClient ? this.byClientAddress.get(address) : undefined);
    return { address: host?.address ?? address, port };
  }

  /** Whether a packet from `from` would reach `to` now. */
  isReachable(from: ProgramHost, to: ProgramHost): boolean {
    return to.hasPower && !this.network.isCut(from.index, to.index);
  }

  /**
   * Holds the packets of these senders at the end of their way, where a later cut no longer reaches them. Returns a function that
   * delivers them and returns their number.
   */
  stall(senders: readonly Sender[]): () => number {
    const stall: Stall = { senders: new Set(senders), held: [] };
    this.stalls.add(stall);
    return () => {
      this.stalls.delete(stall);
      for (const packet of stall.held) this.deliver(packet);
      return stall.held.length;
    };
  }

  private deliver(packet: IpPacket): void {
    for (const { senders, held } of this.stalls) {
      if (!senders.has(packet.sender)) continue;
      held.push(packet);
      return;
    }
    if (this.hosts[packet.to]?.hasPower) packet.arrive();
    else packet.lose();
  }

  /** Counts a packet that carries data or opens a connection. */
  count({ from, to }: IpPacket, kind: 'syn' | 'data' | 'udp'): void {
    const traffic = this.traffic[from * this.maxHosts + to] as Traffic;
    traffic.packets++;
    if (kind !== 'udp') traffic.tcpPackets++;
    if (kind === 'syn') traffic.isCaller = true;
  }

  /** Restarts the packet counts. Who has called whom is kept, because pools connect during start-up. */
  resetCounts(): void {
    for (const traffic of this.traffic) Object.assign(traffic, { packets: 0, tcpPackets: 0 });
  }

  trafficBetween(hosts: readonly ProgramHost[]): LinkTraffic[] {
    return hosts
      .flatMap((from) =>
        hosts.map((to) => ({
          from: from.id,
          to: to.id,
          ...(this.traffic[from.index * this.maxHosts + to.index] as Traffic),
        })),
      )
      .filter(({ from, to, packets }) => from !== to && packets > 0);
  }
}
