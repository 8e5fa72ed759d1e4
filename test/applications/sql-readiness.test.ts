import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { defineService, sqlTransactions } from '../../api/index.ts';

/** A packet of MySQL's protocol with only the number of an error. */
const errorPacket = (errno: number): Buffer => Buffer.from([4, 0, 0, 0, 0xff, errno & 0xff, errno >> 8, 0x21]);

test.each([
  ['denies the login', 1130, true],
  ['is shutting down', 1053, false],
])('a MySQL server that %s (%i) is ready: %s', async (_, errno, expected) => {
  const server = createServer((socket) => socket.end(errorPacket(errno))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { system } = defineService({
    name: 'db',
    container: () => ({ image: 'mysql', ports: [3306], environment: { MYSQL_DATABASE: 'app' } }),
    clients: sqlTransactions({ protocol: 'mysql', isolation: 'serializable', consistency: 'serializable' }),
  });
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await system?.ready?.(address).catch(() => false)).toBe(expected);
});
