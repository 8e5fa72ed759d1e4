import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { JsonObject } from '../core/model/types.ts';
import { statusHooks } from './status.ts';

it.each([
  ['/status', 'GET'],
  ['POST /status', 'POST'],
])('inspects `%s` with %s', async (path, expected) => {
  const server = createServer(({ method, url }, response) => response.end(JSON.stringify({ method, url })));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { inspect } = statusHooks({ inspect: path }, () => true);
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await inspect?.(address, 'n1')).toEqual({ method: expected, url: '/status' });
});

it('refuses a `progress` without `leads`, and one that returns no number', () => {
  const [inspect, leads, progress] = ['/status', () => true, ({ applied }: JsonObject) => applied as number];
  expect(() => statusHooks({ inspect, progress }, () => true)).toThrow('`progress` needs `leads`');
  expect(() => statusHooks({ inspect, leads, progress }, () => true).progress?.({ applied: '7' })).toThrow(
    '`progress` returned',
  );
});
