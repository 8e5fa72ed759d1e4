/** The folder `/proc/net`. Its counters of traffic and errors are always 0. */
import { generatedEntry } from '../image/layer.ts';
import { ipBytes } from '../network/addresses.ts';
import { socketTable } from '../network/tables.ts';
import type { System } from '../system.ts';
import { type Children, lines, zeros } from './node.ts';

const socketHeader = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';

const counters = (protocol: string, names: string): string[] => [
  `${protocol}: ${names}`,
  `${protocol}: ${zeros(names.split(' ').length)}`,
];

export function networkFiles(system: System): Children {
  const network = Buffer.from(ipBytes(system.machine.address)).fill(0, 3).reverse().toString('hex').toUpperCase();
  const tables = ['tcp', 'tcp6', 'udp', 'udp6', 'unix'] as const;
  return {
    ...Object.fromEntries(tables.map((name) => [name, () => generatedEntry(() => socketTable(system, name))])),
    // No such socket can exist.
    ...Object.fromEntries(['raw', 'raw6', 'udplite', 'udplite6'].map((name) => [name, lines(() => [socketHeader])])),
    if_inet6: lines(() => [`${'1'.padStart(32, '0')} 01 80 10 80       lo`]),
    dev: lines(() => [
      'Inter-|   Receive                                                |  Transmit',
      ' face |bytes    packets errs drop fifo frame compressed multicast|' +
        'bytes    packets errs drop fifo colls carrier compressed',
      ...['lo', 'eth0'].map((name) => `${name.padStart(6)}: ${zeros(16)}`),
    ]),
    route: lines(() => [
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
      `eth0\t${network}\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0`,
    ]),
    arp: lines(() => ['IP address       HW type     Flags       HW address            Mask     Device']),
    snmp: lines(() => [
      ...counters('Ip', 'InReceives InHdrErrors InAddrErrors InDiscards InDelivers OutRequests OutDiscards'),
      ...counters(
        'Tcp',
        'ActiveOpens PassiveOpens AttemptFails EstabResets CurrEstab InSegs OutSegs RetransSegs InErrs OutRsts',
      ),
      ...counters('Udp', 'InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors'),
    ]),
    netstat: lines(() => [
      ...counters('TcpExt', 'ListenOverflows ListenDrops TCPTimeouts TCPFastRetrans TCPSlowStartRetrans TCPLossProbes'),
      ...counters('IpExt', 'InNoRoutes InOctets OutOctets'),
    ]),
    sockstat: lines(() => ['sockets: used 0', 'TCP: inuse 0 orphan 0 tw 0 alloc 0 mem 0', 'UDP: inuse 0 mem 0']),
  };
}
