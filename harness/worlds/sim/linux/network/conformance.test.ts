import { test } from 'vitest';
import { addressOf, loopback } from '../../programs/network/internet.ts';
import { describeConformance, expectSame, seeds } from '../testing/conformance.ts';

describeConformance('sockets', () => {
  test.each(['unix_sockets', 'passed_descriptors', 'interfaces'])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  const onBoth = ['connections', 'shared_listener', 'streams', 'tcp_info', 'datagrams'];
  test.each(onBoth)('%s, on loopback and on the network', async (name) => {
    for (const address of [loopback, addressOf(0)]) await expectSame([name], { address });
  });

  test('random calls', async () => {
    for (const seed of seeds)
      await expectSame(['random_sockets', `${seed}`], { seed, address: seed % 2 ? loopback : addressOf(0) });
  });
});
