import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Connection } from '../../../harness/core/model/target.ts';
import type { Completion } from '../../../harness/core/model/types.ts';
import { Refusal } from './actions.ts';
import { httpClient, request } from './http.ts';
import { openSocket } from './socket.ts';

async function serving(answer: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => answer(socket))).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const status = (code: number) => (socket: Socket) => socket.end(`HTTP/1.1 ${code} X\r\nconnection: close\r\n\r\n7`);

it.each([
  ['read', 'is answered', { type: 'ok', output: 7 }, status(200)],
  ['write', 'is answered', { type: 'ok', output: null }, status(200)],
  ['write', 'gets a 502', { type: 'info' }, status(502)],
  ['write', 'loses its connection', { type: 'info' }, (socket: Socket) => socket.destroy()],
  ['read', 'gets a 502', { type: 'fail' }, status(502)],
  ['cas', 'is refused', { type: 'fail', error: 'precondition' }, status(200)],
])('a %s that %s is %j', async (action, _, completion, answer) => {
  const address = await serving(answer);
  const ask = () => request(address, '/');
  const factory = httpClient({ read: ask, write: ask, cas: () => Promise.reject(new Refusal('precondition')) });
  const client = factory({ node: 'n1', address: () => address } as unknown as Connection, {});
  expect(await new Promise<Completion>((done) => client.invoke({ action, input: 1 }, done))).toMatchObject(completion);
});

it('half of an answer is none, and ends the connection', async () => {
  const socket = await openSocket(await serving((peer) => peer.end('half')));
  await expect(socket.exchange('?', (received) => received.includes('whole'))).rejects.toThrow('closed');
  expect(socket.isOpen()).toBe(false);
});
