/** The two network interfaces of a container, as rtnetlink(7) and netdevice(7) describe them. */
import { loopback } from '../../programs/network/internet.ts';
import { Errno, hex, ints, longAt, Missing, struct } from '../abi.ts';
import type { Call, Reply } from '../calls/call.ts';
import type { System } from '../system.ts';
import { ipBytes } from './addresses.ts';
import { Family } from './listing.ts';
import { attribute, findAttribute, type NetlinkRequest } from './netlink.ts';

interface Interface {
  readonly index: number;
  readonly name: string;
  readonly type: number;
  readonly flags: number;
  readonly mtu: number;
  readonly mac: Buffer;
  readonly ip: Buffer;
  readonly prefix: number;
  readonly scope: number;
}

const Flag = { up: 1, broadcast: 2, loopback: 8, running: 0x40, hasCarrier: 0x1_0000 };
const Message = { link: 16, getLinks: 18, address: 20, getAddresses: 22, route: 24, getRoutes: 26 };
const RouteAttribute = { destination: 1, interface: 4, source: 7 };
const mainTable = 254;
const unicast = 1;
const LinkAttribute = { mac: 1, name: 3, mtu: 4, state: 16 };
const LinkState = { unknown: 0, up: 6 };
const permanent = 0x80;
const AddressAttribute = { address: 1, local: 2, label: 3 };
const Request = {
  name: 0x8910,
  list: 0x8912,
  flags: 0x8913,
  address: 0x8915,
  destination: 0x8917,
  broadcast: 0x8919,
  mask: 0x891b,
  mtu: 0x8921,
  mac: 0x8927,
  index: 0x8933,
  queueLength: 0x8942,
  hardware: 0x8970,
};
const isAtUrgentMark = 0x8905;
const askDriver = 0x8946;
const Hardware = { ethernet: 1, loopback: 772 };
const Scope = { global: 0, link: 253, host: 254 };
const { ipv4, ipv6 } = Family;
const anyFamily = 0;
const ipv6Loopback = Buffer.alloc(16).fill(1, 15);
const nameSize = 16;
const requestSize = 40;
const linkSize = 16;
const routeSize = 12;

const encodeLink = struct(linkSize, { type: [2, 2], index: [4, 4], flags: [8, 4] });
const encodeAddress = struct(8, { family: [0, 1], prefix: [1, 1], flags: [2, 1], scope: [3, 1], index: [4, 4] });
const encodeRoute = struct(routeSize, { family: [0, 1], prefix: [1, 1], table: [4, 1], scope: [6, 1], type: [7, 1] });

/** Answers a request of NETLINK_ROUTE. */
export function describeNetwork(system: System, { type, isDump, body, message }: NetlinkRequest): Buffer[] {
  // The types come in fours: add, delete, get and set. A container may only get.
  if (type % 4 !== 2) throw new Errno('EPERM');
  const link = ({ name, mac, mtu, ...rest }: Interface): Buffer =>
    message(
      Message.link,
      encodeLink(rest),
      attribute(LinkAttribute.name, Buffer.from(`${name}\0`)),
      attribute(LinkAttribute.mtu, ints(mtu)),
      attribute(LinkAttribute.mac, mac),
      attribute(LinkAttribute.state, Uint8Array.of(rest.type === Hardware.loopback ? LinkState.unknown : LinkState.up)),
    );
  const address = ({ name, ip, ...rest }: Interface): Buffer =>
    message(
      Message.address,
      encodeAddress({ ...rest, family: ipv4, flags: permanent }),
      attribute(AddressAttribute.address, ip),
      attribute(AddressAttribute.local, ip),
      attribute(AddressAttribute.label, Buffer.from(`${name}\0`)),
    );
  const ipv6Address = ({ index, scope }: Interface): Buffer =>
    message(
      Message.address,
      encodeAddress({ family: ipv6, prefix: 128, flags: permanent, scope, index }),
      attribute(AddressAttribute.address, ipv6Loopback),
    );

  // As on a run's own Docker network, there is no default route.
  const route = ({ index, ip, prefix }: Interface, host?: Buffer): Buffer =>
    message(
      Message.route,
      encodeRoute({ family: ipv4, prefix: host ? 32 : prefix, table: mainTable, scope: Scope.link, type: unicast }),
      attribute(RouteAttribute.destination, host ?? Buffer.from(ip).fill(0, prefix / 8)),
      attribute(RouteAttribute.source, ip),
      attribute(RouteAttribute.interface, ints(index)),
    );

  const interfaces = interfacesOf(system);
  const asksFor = (family: number): boolean => body[0] === family || body[0] === anyFamily;
  // Only loopback has IPv6.
  const addressesOf = (each: Interface): Buffer[] => [
    ...(asksFor(ipv4) ? [address(each)] : []),
    ...(asksFor(ipv6) && each.type === Hardware.loopback ? [ipv6Address(each)] : []),
  ];
  if (type === Message.getLinks) return isDump ? interfaces.map(link) : [link(namedIn(body, interfaces))];
  if (type === Message.getAddresses && isDump) {
    return interfaces.map((each) => Buffer.concat(addressesOf(each))).filter(({ length }) => length > 0);
  }
  if (type === Message.getRoutes && isDump) return asksFor(ipv4) ? interfaces.slice(1).map((each) => route(each)) : [];
  if (type === Message.getRoutes) {
    const host = findAttribute(body.subarray(routeSize), RouteAttribute.destination);
    const way = interfaces.find(({ ip, prefix }) => host?.subarray(0, prefix / 8).equals(ip.subarray(0, prefix / 8)));
    if (way !== undefined) return [route(way, host)];
  }
  throw new Missing('EOPNOTSUPP', `netlink message ${type}`);
}

function namedIn(request: Buffer, interfaces: readonly Interface[]): Interface {
  const wanted = findAttribute(request.subarray(linkSize), LinkAttribute.name)?.toString().replace(/\0.*/s, '');
  const found = interfaces.find(({ index, name }) => index === request.readInt32LE(4) || name === wanted);
  if (found === undefined) throw new Errno('ENODEV');
  return found;
}

/** Answers an `ioctl` on a socket. */
export function describeInterface(call: Call, request: number): Reply {
  const interfaces = interfacesOf(call.system);
  if (request === Request.list) {
    const list = call.bytes(2, 16);
    const [room, address] = [list.readInt32LE(0), longAt(list, 8)];
    const fitting = address === 0 ? interfaces : interfaces.slice(0, Math.floor(room / requestSize));
    if (address !== 0) call.poke(address, Buffer.concat(fitting.map(({ name, ip }) => named(name, socketAddress(ip)))));
    return call.output(2, ints(fitting.length * requestSize));
  }
  // No urgent data ever arrives.
  if (request === isAtUrgentMark) return call.output(2, ints(0));
  // As with a driver that has nothing for `ethtool`, whose counters only serve monitoring.
  if (request === askDriver) throw new Errno('EOPNOTSUPP');
  if (!Object.values(Request).includes(request)) throw new Missing('ENOTTY', `request ${hex(request)}`);
  const wanted = request === Request.name ? call.bytes(2, requestSize).readInt32LE(nameSize) : call.text(2);
  const found = interfaces.find(({ name, index }) => wanted === name || wanted === index);
  if (found === undefined) throw new Errno('ENODEV');
  const isNetwork = (position: number): boolean => position < found.prefix / 8;
  const values = {
    [Request.flags]: ints(found.flags),
    [Request.address]: socketAddress(found.ip),
    [Request.broadcast]: socketAddress(found.ip.map((byte, position) => (isNetwork(position) ? byte : 0xff))),
    [Request.mask]: socketAddress(found.ip.map((_, position) => (isNetwork(position) ? 0xff : 0))),
    [Request.destination]: socketAddress(found.ip),
    [Request.queueLength]: ints(0),
    [Request.hardware]: ints(0),
    [Request.mtu]: ints(found.mtu),
    [Request.mac]: Buffer.concat([ints(found.type).subarray(0, 2), found.mac]),
  };
  return call.output(2, named(found.name, values[request] ?? ints(found.index)));
}

function interfacesOf({ machine }: System): Interface[] {
  const ip = ipBytes(machine.address);
  const flags = Flag.up | Flag.running | Flag.hasCarrier;
  return [
    {
      index: 1,
      name: 'lo',
      type: Hardware.loopback,
      flags: flags | Flag.loopback,
      mtu: 65_536,
      mac: Buffer.alloc(6),
      ip: ipBytes(loopback),
      prefix: 8,
      scope: Scope.host,
    },
    {
      index: 2,
      name: 'eth0',
      type: Hardware.ethernet,
      flags: flags | Flag.broadcast,
      mtu: 1500,
      mac: Buffer.from([0x02, 0x42, ...ip]),
      ip,
      prefix: 24,
      scope: Scope.global,
    },
  ];
}

const socketAddress = (ip: Uint8Array): Buffer => Buffer.concat([ints(ipv4), ip]);

const named = (name: string, value: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(name.padEnd(nameSize, '\0')), value], requestSize);
