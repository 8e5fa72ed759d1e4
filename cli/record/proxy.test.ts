import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { openProxy } from './proxy.ts';

async function proxyTo(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = await openProxy(`127.0.0.1:${(server.address() as AddressInfo).port}`, () => {});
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

test('requests are kept in the order in which they were sent', async () => {
  let answerFirst = (): void => {};
  const { proxy, server } = await proxyTo(({ url }, response) => {
    if (url === '/first') answerFirst = () => response.end();
    else response.end();
  });
  const first = fetch(`${proxy.url}/first`).then((response) => response.text());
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
