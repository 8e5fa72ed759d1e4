import { networkInterfaces } from 'node:os';
import { expect, test } from 'vitest';
import type { Machine } from '../../programs/machine.ts';
import { addressOf, loopback } from '../../programs/network/internet.ts';
import { scripted } from '../../programs/testing/bed.ts';
import { runCase, startCase } from '../testing/cases.ts';
import { describeConformance, expectSame, seeds } from '../testing/conformance.ts';

describeConformance('sockets', () => {
  const local = [
    ...['unix_sockets', 'unix_datagrams', 'unix_backlog', 'unix_control_messages', 'passed_descriptors'],
    ...['interfaces', 'packet_details', 'socket_lists'],
  ];
  test.each(local)('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  const onBoth = [
    ...['connections', 'shared_listener', 'shared_ports', 'backlog', 'streams', 'closed_peers'],
    ...['socket_options', 'tcp_info', 'datagrams'],
  ];
  test.each(onBoth)('%s, on loopback and on the network', async (name) => {
    for (const address of [loopback, addressOf(0)]) await expectSame([name], { address });
  });

  const hasIpv6 = networkInterfaces().lo?.some(({ family }) => family === 'IPv6');
  test.runIf(hasIpv6)('the details of a packet on `::1`', () => expectSame(['ipv6_packet_details']));

  test('a listener on one address comes before one on all addresses of the same port', async () => {
    const bed = await runCase(['specific_before_any', addressOf(0)]);
    expect(bed.printed().at(-1)).toBe('3 0 7 3 7 ');
  });

  test('the name of a node does not resolve while it is down, but does while it is paused', async () => {
    const bed = await startCase(['watch_name']);
    bed.add(
      'n2',
      scripted(() => {}),
    );
    bed.at(500, () => bed.pause('n2'));
    bed.at(1000, () => bed.kill('n2'));
    bed.at(2000, () => bed.restart('n2'));
    await bed.run(3000);
    expect(bed.lines.map(({ atMs, text }) => [Math.floor(atMs / 500), text])).toEqual([
      [0, addressOf(1)],
      [2, 'unknown'],
      [4, addressOf(1)],
    ]);
  });

  test('`TCP_USER_TIMEOUT` also ends unanswered probes and a handshake', async () => {
    const bed = await startCase(['impatient_caller', addressOf(1)]);
    const listen = (machine: Machine) =>
      machine.listen({ address: machine.address, port: 80 }, () => ({ data() {}, ended() {}, failed() {} }));
    bed.add('n2', scripted(listen));
    bed.at(500, () => bed.cut('n1', 'n2'));
    await bed.run(8000);
    expect(bed.lines.map(({ atMs, text }) => [Math.round(atMs / 1000), text])).toEqual([
      [0, 'connect = 0'],
      [3, 'read: Connection timed out'],
      [6, 'connect: Connection timed out'],
    ]);
  });

  test.each([
    [2000, 'timed out'],
    [300, 'closed'],
  ])('`TCP_USER_TIMEOUT` of 500 ms with a peer that reads every %i ms: %s', async (interval, outcome) => {
    for (const address of [loopback, addressOf(0)])
      expect((await runCase(['impatient_sender', address, `${interval}`])).printed().at(-1)).toBe(outcome);
  });

  test('random calls', async () => {
    for (const seed of seeds)
      await expectSame(['random_sockets', `${seed}`], { seed, address: seed % 2 ? loopback : addressOf(0) });
  });
});
