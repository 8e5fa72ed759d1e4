import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Connection } from '../../core/model/target.ts';
import type { Completion } from '../../core/model/types.ts';
import { type HttpActions, httpClient } from './client.ts';
import type { HttpOptions } from './session.ts';

const stored = new Map<string, string>();
const received: string[] = [];
const misdirected: string[] = [];

/** `/status/503?body=…&to=…` answers with that status, body and location. Other paths are a key-value store. */
const server = createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
  received.push(`${request.method} ${pathname}`);
  if (pathname === '/silent') return;
  if (pathname === '/broken') return void request.socket.destroy();
  if (pathname === '/headers') return void response.end(`${request.headers['x-a']} ${request.headers['x-b']}`);
  if (pathname === '/misdirected') {
    misdirected.push(Buffer.concat(await request.toArray()).toString());
    // The first answer stays incomplete.
    return void (misdirected.length === 1 ? response.writeHead(421).flushHeaders() : response.end());
  }
  const status = /^\/status\/(\d+)$/.exec(pathname)?.[1];
  const location = searchParams.get('to');
  if (status !== undefined) {
    response.writeHead(Number(status), location === null ? {} : { location }).end(searchParams.get('body') ?? '');
    return;
  }
  if (request.method === 'PUT') stored.set(pathname, Buffer.concat(await request.toArray()).toString());
  response.writeHead(stored.has(pathname) ? 200 : 404).end(stored.get(pathname));
});

let port = 0;
let closedPort = 0;
beforeAll(async () => {
  const listen = async (listener: typeof server): Promise<number> => {
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    return (listener.address() as AddressInfo).port;
  };
  port = await listen(server);
  const temporary = createServer();
  closedPort = await listen(temporary);
  await new Promise((resolve) => temporary.close(resolve));
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

type Action = HttpActions[string];

function invoke(action: string, actions: HttpActions, options: HttpOptions = {}, at = port): Promise<Completion> {
  const connection = { node: 'n1', nodes: ['n1'], address: () => `127.0.0.1:${at}` } as unknown as Connection;
  const client = httpClient(actions, { timeoutMs: '1m', ...options })(connection, {});
  return new Promise((resolve) => client.invoke({ action, input: null }, resolve));
}
const read = (action: Action, options?: HttpOptions) => invoke('read', { read: action }, options);
const write = (action: Action, options?: HttpOptions) => invoke('write', { write: action }, options);
const ignore = () => null;

describe('a single request', () => {
  test.each([7, false])('writes %j and reads it back; a missing key is null', async (value) => {
    const path = `/key-${value}`;
    expect(await read(({ get }) => get(path))).toEqual({ type: 'ok', output: null });
    expect(await write(async ({ put }) => void (await put(path, value)))).toEqual({ type: 'ok', output: null });
    expect(await read(({ get }) => get(path))).toEqual({ type: 'ok', output: value });
  });

  test.each([
    ['ok', [200, 201, 204]],
    ['fail', [400, 403, 404, 409, 412, 422, 429]],
    ['info', [202, 207, 301, 302, 303, 307, 308, 408, 460, 499, 500, 503]],
  ])('a write is %s after %j', async (type, statuses) => {
    for (const status of statuses) {
      expect([status, (await write(({ post }) => post(`/status/${status}`))).type]).toEqual([status, type]);
    }
  });

  test('a write that is sent as a GET is not ok after a 404', async () => {
    expect(await write(({ get }) => get('/status/404'))).toEqual({ type: 'info', error: 'HTTP 404' });
    expect((await write(({ get }) => get('/status/200'))).type).toBe('ok');
    expect((await write(({ get, post }) => post('/status/200').then(() => get('/status/404')))).type).toBe('ok');
  });

  test('a write is info after a timeout or a broken connection, and fail after a refused connection', async () => {
    const timedOut = await write(({ put }) => put('/silent'), { timeoutMs: '20ms' });
    expect(timedOut).toEqual({ type: 'info', error: 'no answer within 20 ms' });
    expect(await write(({ put }) => put('/broken'))).toMatchObject({ type: 'info' });
    const refused = await invoke('write', { write: ({ put }) => put('/key') }, {}, closedPort);
    expect(refused).toMatchObject({ type: 'fail', error: expect.stringContaining('ECONNREFUSED') });
  });

  test.each(['/status/202?body=queued', '/status/408', '/status/503', '/broken'])(
    'a read of %s is fail',
    async (path) => {
      expect(await read(({ get }) => get(path))).toMatchObject({ type: 'fail' });
    },
  );

  test('trustAccepted makes 202 a success', async () => {
    expect(await write(({ post }) => post('/status/202'), { trustAccepted: true })).toMatchObject({ type: 'ok' });
  });

  test('the status and a bounded part of the body stay in the history', async () => {
    expect(await write(({ post }) => post('/status/409?body=out of stock'))).toEqual({
      type: 'fail',
      error: 'precondition',
      output: { status: 409, body: 'out of stock' },
    });
    expect(await write(({ post }) => post('/status/503?body=busy'))).toEqual({ type: 'info', error: 'HTTP 503 busy' });
    const long = await write(({ post }) => post(`/status/400?body=${'x'.repeat(5000)}`));
    expect(long).toMatchObject({ error: `HTTP 400 ${'x'.repeat(199)}…`, output: { body: `${'x'.repeat(199)}…` } });
  });

  test('headers of the client and of the request are both sent', async () => {
    const action: Action = async ({ send }) =>
      (await send('/headers', { headers: new Headers({ 'X-B': '3' }) })).text();
    expect(await read(action, { headers: { 'x-a': '1', 'x-b': '2' } })).toEqual({ type: 'ok', output: '1 3' });
  });

  test('a failed compare-and-set and an unknown action are fail', async () => {
    expect(await invoke('cas', { cas: async () => false })).toEqual({ type: 'fail', error: 'precondition' });
    expect(await invoke('append', {})).toMatchObject({ type: 'fail' });
    expect(httpClient({ cas: async () => false }).actions).toEqual(['cas']);
  });
});

describe('redirects', () => {
  test.each([301, 303, 307])('a write does not follow %i', async (status) => {
    const completion = await write(({ post }) => post(`/status/${status}?to=/elsewhere`));
    expect(completion).toEqual({ type: 'info', error: `HTTP ${status} to /elsewhere` });
    expect(received.join()).not.toContain('/elsewhere');
  });

  test('a write that asks to follow redirects is info if the second request fails', async () => {
    for (const to of ['/missing', `http://127.0.0.1:${closedPort}/`]) {
      const action: Action = ({ send }) =>
        send(`/status/303?to=${to}`, { method: 'POST', redirect: 'follow' }).then(ignore);
      expect(await write(action)).toMatchObject({ type: 'info' });
    }
  });

  test('a read follows a redirect only to the same path', async () => {
    stored.set('/status/307/', '5').set('/login', 'Sign in');
    expect(await read(({ get }) => get('/status/307?to=/status/307/'))).toEqual({ type: 'ok', output: 5 });
    for (const to of ['/login', '/missing']) {
      expect(await read(({ get }) => get(`/status/302?to=${to}`))).toMatchObject({ type: 'fail' });
    }
  });
});

describe('an action with several requests', () => {
  test.each<[string, string, Action]>([
    ['a write, then a 404', 'info', ({ put, post }) => put('/a', 1).then(() => post('/status/404'))],
    ['a write, then a 409', 'info', ({ put, post }) => put('/a', 1).then(() => post('/status/409'))],
    ['a write, then a rejected GET', 'info', ({ put, get }) => put('/a', 1).then(() => get('/status/403'))],
    ['a GET, then a 412', 'fail', ({ get, put }) => get('/a').then(() => put('/status/412'))],
    ['two rejections', 'fail', ({ post }) => post('/status/429').catch(() => post('/status/429'))],
    ['a rejection, then a successful retry', 'ok', ({ put }) => put('/status/429').catch(() => put('/a', 1))],
    ['a 503, then a rejected retry', 'info', ({ put }) => put('/status/503').catch(() => put('/status/409'))],
    ['a 503, then a successful retry', 'info', ({ put }) => put('/status/503').catch(() => put('/a', 1))],
    ['a 503 that is reported as no swap', 'info', ({ put }) => put('/status/503').catch(() => false)],
    ['a 200 that is reported as no swap', 'fail', ({ post }) => post('/status/200').then(() => false)],
    ['a rejection while a write is in flight', 'info', ({ put }) => Promise.all([put('/silent'), put('/status/400')])],
    ['a write that is not awaited', 'info', async ({ put }) => void put('/silent').catch(ignore)],
  ])('%s is %s', async (_, type, action) => {
    expect(await write(action)).toMatchObject({ type });
  });

  test('nothing is sent after the outcome has been recorded', async () => {
    let sendLate = ignore as () => unknown;
    const completion = await write(({ put }) => {
      sendLate = () => put('/late', 1);
      return put('/status/400');
    });
    sendLate();
    await write(({ put }) => put('/a', 1));
    expect(completion.type).toBe('fail');
    expect(received).not.toContain('PUT /late');
  });
});

test('a request that is repeated after HTTP 421 keeps its body', async () => {
  const completion = await invoke('write', { write: ({ put }) => put('/misdirected', 281) });
  expect([completion.type, misdirected]).toEqual(['ok', ['281', '281']]);
});
