import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Connection } from './core/model/target.ts';
import type { Completion, Invocation } from './core/model/types.ts';
import { type HttpActions, httpClient } from './http-client.ts';

/** Answers with the status that the path names, and keeps what is put. */
const held = new Map<string, string>();
const server = createServer((request, response) => {
  const { url = '', method } = request;
  const status = Number(/\d{3}/.exec(url)?.[0] ?? 200);
  if (url.startsWith('/silent')) return;
  if (url.startsWith('/broken')) {
    request.socket.destroy();
    return;
  }
  let body = '';
  request
    .on('data', (chunk) => {
      body += chunk;
    })
    .on('end', () => {
      if (method === 'PUT') held.set(url, body);
      const known = held.get(url);
      response.writeHead(method === 'GET' && known === undefined && status === 200 ? 404 : status).end(known ?? 'why');
    });
});
let port = 0;
beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  port = (server.address() as AddressInfo).port;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const actions: HttpActions = {
  read: ({ key, get }) => get(`/${key}`),
  write: ({ key, input, put }) => put(`/${key}`, input),
  cas: async () => false,
};
const client = httpClient(actions, { timeoutMs: 60_000 });
/** For a server that never answers. */
const impatient = httpClient(actions, { timeoutMs: 20 });

function ask(invocation: Invocation, at = port): Promise<Completion> {
  const own = invocation.key === 'silent' ? impatient : client;
  const connection = { node: 'n1', address: () => `127.0.0.1:${at}` } as unknown as Connection;
  return new Promise((resolve) => own(connection, {}).invoke(invocation, resolve));
}
const read = (key: string) => ask({ action: 'read', input: null, key });
const write = (key: string) => ask({ action: 'write', input: 7, key });

test('a value is written and read again, and one that is not there is null', async () => {
  expect(await read('k1')).toEqual({ type: 'ok', output: null });
  expect(await write('k1')).toEqual({ type: 'ok', output: null });
  expect(await read('k1')).toEqual({ type: 'ok', output: 7 });
});

test('what was refused did not happen, and of the rest nobody knows', async () => {
  expect(await write('400')).toEqual({ type: 'fail', error: 'HTTP 400 7' });
  expect(await write('412')).toEqual({ type: 'fail', error: 'precondition' });
  expect(await write('503')).toMatchObject({ type: 'info' });
  expect(await write('silent')).toEqual({ type: 'info', error: 'no answer within 20 ms' });
  expect(await write('broken')).toMatchObject({ type: 'info' });
  expect(await ask({ action: 'write', input: 7, key: 'k' }, 2)).toMatchObject({
    type: 'fail',
    error: expect.stringContaining('ECONNREFUSED'),
  });
});

test('a read has no effect, whatever became of it', async () => {
  for (const key of ['503', 'silent', 'broken']) expect(await read(key)).toMatchObject({ type: 'fail' });
});

test('a compare-and-set that did not swap, and an action that the client does not know, did not happen', async () => {
  expect(await ask({ action: 'cas', input: [1, 2], key: 'k1' })).toEqual({ type: 'fail', error: 'precondition' });
  expect(await ask({ action: 'append', input: 1 })).toEqual({ type: 'fail', error: 'the client has no `append`' });
  expect(client.actions).not.toContain('append');
});
