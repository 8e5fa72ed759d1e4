/** The pool must show a server and a client what `fetch` shows them. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { promisedClient } from '../../core/model/define.ts';
import { withPlainStatus } from '../../core/model/stack/plain-status.ts';
import type { Target } from '../../core/model/target.ts';
import { answerTooLarge } from '../../core/util/input-limits.ts';
import { statusHooks } from '../status.ts';
import { classify } from './errors.ts';
import { type Reply, sendPlain, viaFetch } from './request.ts';

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const gzip = { 'content-encoding': 'gzip' };
const servers: Record<string, RequestListener> = {
  'an echo': async (request, response) =>
    response.end(JSON.stringify([request.url, Object.entries(request.headers).sort(), await text(request)])),
  cookies: (_, response) => response.writeHead(303, { 'set-cookie': ['a=1', 'b=2'], location: '/b' }).end(),
  'early hints': (_, response) => response.writeEarlyHints({ link: '</a>; rel=preload' }, () => response.end('a')),
  compression: (_, response) => response.writeHead(200, gzip).end(gzipSync('\uFEFFä')),
  'wrong compression': (_, response) => response.writeHead(200, gzip).end('plain text'),
  'a closed connection': ({ socket }) => socket.end(),
  'half a body': ({ socket }, response) => response.writeHead(400).write('a', () => socket.end()),
  silence() {},
};

const explain = (error: unknown) => classify(error, 0) ?? Promise.reject(error);
const describe = async (reply: Reply) => ({
  status: [reply.ok, reply.status],
  headers: [...reply.headers].filter(([name]) => name !== 'date'),
  body: await reply.text().catch(explain),
});

it.each(Object.entries(servers))('agrees with fetch on %s', async (name, listener) => {
  const url = new URL(`http://${await serve(listener)}/ä?b=c`);
  const timeoutMs = name === 'silence' ? 20 : 10_000;
  const headers = { 'content-type': 'text/plain' };
  for (const parts of [{}, { method: 'POST' }, { method: 'DELETE' }, { method: 'PUT', body: 'ö', host: 'shop' }]) {
    const request = { ...parts, headers, timeoutMs };
    const expected = await viaFetch({}, url, request).then(describe, explain);
    const reply = sendPlain({}, url, request);
    expect(await reply.catch(explain)).not.toBeInstanceOf(Response);
    expect(await reply.then(describe, explain)).toEqual(expected);
  }
});

it('an `inspect` path may redirect', async () => {
  const address = await serve(({ url }, response) =>
    url === '/status' ? response.writeHead(301, { location: '/status/' }).end() : response.end('{"term":1}'),
  );
  const target = { system: statusHooks({ inspect: '/status' }, () => true) } as Target;
  expect(await withPlainStatus(target, {}).system?.inspect?.(address, 'n1')).toEqual({ term: 1 });
});

const megabyte = Buffer.alloc(2 ** 20);
const tooLarge: Record<string, RequestListener> = {
  endless(_, response) {
    response.on('drain', () => response.write(megabyte)).write(megabyte);
  },
  compressed: (_, response) => response.writeHead(200, gzip).end(gzipSync(Buffer.alloc(65 * 2 ** 20), { level: 1 })),
};

it.each(Object.entries(tooLarge))('a response that is too large and %s is refused', async (_, listener) => {
  const url = new URL(`http://${await serve(listener)}`);
  for (const send of [viaFetch, sendPlain]) {
    const reply = await send({}, url, { headers: {}, timeoutMs: 60_000 });
    await expect(reply.text()).rejects.toMatchObject({ code: 'bad-input', message: expect.stringContaining('64 MiB') });
  }
});

it('a client does not take that refusal for an unknown outcome', async () => {
  const client = promisedClient(() => Promise.reject(answerTooLarge()));
  await expect(client.invoke({ action: 'read', input: null }, () => {})).rejects.toThrow('64 MiB');
});
