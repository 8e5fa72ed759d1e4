import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect, createServer as createListener } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import type { Connection } from '#harness/core/model/target';
import type { Change } from '../../changes/source.ts';
import { openProxy } from './proxy.ts';
import { openTap } from './tap.ts';
import type { Drain } from './turns.ts';

async function proxyTo(listener: RequestListener, drain?: Drain) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = await openProxy(`127.0.0.1:${(server.address() as AddressInfo).port}`, () => {}, drain);
  onTestFinished(() => {
    proxy.close();
    server.close().closeAllConnections();
  });
  return { proxy, server };
}

test('a request passes with its host, without compression or caching, and static files are not kept', async () => {
  const { proxy } = await proxyTo(async (request, response) => {
    const { host, 'accept-encoding': encoding, 'if-none-match': etag } = request.headers;
    response.writeHead(201, { 'set-cookie': ['a=1', 'b=2'] });
    response.end(JSON.stringify({ host, encoding, etag, body: await text(request) }));
  });
  const headers = { 'if-none-match': '*' };
  const { host } = new URL(proxy.url);
  const written = await fetch(`${proxy.url}/a?b`, { method: 'PUT', headers, body: 'é' });
  expect(written.headers.getSetCookie()).toEqual(['a=1', 'b=2']);
  expect(await written.json()).toEqual({ host, etag: '*', body: 'é' });
  expect(await (await fetch(`${proxy.url}/app.js`, { headers })).json()).toEqual({ host, body: '' });
  expect(proxy.exchanges()).toMatchObject([
    { method: 'PUT', path: '/a?b', body: 'é', status: 201, response: expect.stringContaining('é') },
  ]);
});

test('writes are kept in the order in which they were sent', async () => {
  let answerFirst = (): void => {};
  const { proxy, server } = await proxyTo(({ url }, response) => {
    if (url === '/first') answerFirst = () => response.end();
    else response.end();
  });
  const first = fetch(`${proxy.url}/first`, { method: 'POST' }).then((response) => response.text());
  await once(server, 'request');
  await (await fetch(`${proxy.url}/second`)).text();
  answerFirst();
  await first;
  expect(proxy.exchanges().map(({ path }) => path)).toEqual(['/first', '/second']);
});

test('a request that the application does not answer gets a 502, and is not kept', async () => {
  const { proxy } = await proxyTo((request) => request.destroy());
  expect((await fetch(proxy.url, { method: 'POST' })).status).toBe(502);
  expect(proxy.exchanges()).toEqual([]);
});

test('a WebSocket passes, and is closed with the proxy', async () => {
  const { proxy, server } = await proxyTo(() => {});
  server.on('upgrade', (_, socket) =>
    socket
      .on('error', () => {})
      .on('end', () => socket.end())
      .resume()
      .write('HTTP/1.1 101\r\n\r\n'),
  );
  const client = connect(Number(new URL(proxy.url).port), '127.0.0.1');
  client.write('GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
  expect(String(await once(client, 'data'))).toContain('101');
  proxy.close();
  await once(client, 'close');
});

const change = (row: string): Change => ({ table: 'rows', row, isNew: true });

test('concurrent requests each get their own changes, before their client has the answer', async () => {
  const log: Change[] = [];
  const drain: Drain = () => new Promise((resolve) => setTimeout(() => resolve(log.splice(0)), 10));
  const { proxy } = await proxyTo(({ url = '' }, response) => response.end(`${log.push(change(url))}`), drain);
  const send = async (path: string) => {
    await fetch(proxy.url + path, { method: 'POST' });
    return proxy.exchanges().find((one) => one.path === path)?.changes;
  };
  expect(await Promise.all(['/a', '/b', '/c'].map(send))).toEqual([[change('/a')], [change('/b')], [change('/c')]]);
});

test('a long poll lets the write pass that it waits for, and stands after it', async () => {
  let notify = (): void => {};
  const { proxy, server } = await proxyTo(
    ({ method }, response) => {
      if (method === 'GET') notify = () => response.end('news');
      else response.end(notify);
    },
    async () => [],
  );
  const poll = fetch(proxy.url).then((response) => response.text());
  await once(server, 'request');
  await fetch(proxy.url, { method: 'POST' });
  expect([await poll, ...proxy.exchanges().map(({ method }) => method)]).toEqual(['news', 'POST', 'GET']);
});

test('a write is finished although its client has gone', async () => {
  const { proxy, server } = await proxyTo(() => {});
  const client = connect(Number(new URL(proxy.url).port), '127.0.0.1').resume();
  client.end('POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\n\r\n\xff', 'latin1');
  const [[, response]] = await Promise.all([once(server, 'request'), once(client, 'close')]);
  response.end('done');
  await proxy.settled();
  expect(proxy.exchanges()).toMatchObject([{ bytes: Buffer.of(255), response: 'done' }]);
});

test('an offer of HTTP/2 is declined, and the request is kept', async () => {
  const { proxy } = await proxyTo((request, response) => request.pipe(response));
  const client = connect(Number(new URL(proxy.url).port), '127.0.0.1');
  client.write('POST / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: h2c\r\ncontent-length: 2\r\n\r\nhi');
  await once(client, 'data');
  client.destroy();
  expect(proxy.exchanges()).toMatchObject([{ response: 'hi' }]);
  expect(proxy.exchanges()[0]?.headers).not.toHaveProperty('upgrade');
});

test('a short generated script is kept, decompressed', async () => {
  const headers = { 'content-type': 'text/javascript', 'content-encoding': 'gzip' };
  const { proxy } = await proxyTo(({ url = '' }, response) =>
    response.writeHead(200, headers).end(gzipSync('a'.repeat(Number(url.slice(1))))),
  );
  for (const length of [3, 30_000]) expect(await (await fetch(`${proxy.url}/${length}`)).text()).toHaveLength(length);
  expect(proxy.exchanges()).toMatchObject([{ response: 'aaa' }]);
});

test.each(['server', 'client'])('a protocol in which the %s speaks first passes unrecorded', async (first) => {
  const { proxy } = await proxyTo(() => {});
  const echo = createListener((socket) => socket.pipe(socket).write(first === 'server' ? '220' : ''));
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void echo.close());
  let warnings = 0;
  const address = (): string => `127.0.0.1:${(echo.address() as AddressInfo).port}`;
  const url = await proxy.listen({ to: { service: 'mail', port: 25 }, address, unrecorded: () => warnings++ });
  const client = connect(Number(new URL(url).port), '127.0.0.1');
  if (first === 'server') expect(String(await once(client, 'data'))).toBe('220');
  client.write('HELO a\r\n');
  expect([String(await once(client, 'data')), warnings, proxy.exchanges()]).toEqual(['HELO a\r\n', 1, []]);
});

test('a tap names the other services, and reports late changes', async () => {
  const addressOf = async (name: string) =>
    new URL((await proxyTo((_, response) => response.end(name))).proxy.url).host;
  const addresses: Record<string, string> = { app: await addressOf('app'), mail: await addressOf('mail') };
  const connection = { node: 'app', address: (node: string) => addresses[node] } as Connection;
  const endpoints = ['app', 'mail'].map((service) => ({ service, port: 80 }));
  const log: Change[] = [];
  const tap = await openTap(connection, {
    endpoints,
    drain: async () => log.splice(0),
    sleep: async () => log.push(change('late')),
  });
  onTestFinished(tap.close);
  for (const { service } of endpoints) await fetch(`http://${tap.connection.address(service)}/`);
  expect(tap.take().map(({ to, response }) => [to, response])).toEqual([
    [undefined, 'app'],
    [endpoints[1], 'mail'],
  ]);
  expect([await tap.wait(1), tap.take()]).toEqual([[change('late')], []]);
});
