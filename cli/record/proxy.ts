/** Serves the application on a loopback address, and keeps the requests that pass. */
import { once } from 'node:events';
import { createServer, request as forward, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Exchange, type Headers, isStatic } from './exchange.ts';

/** Of a body. All of it is passed on. */
const maxKeptBytes = 20e6;

export interface RecordingProxy {
  readonly url: string;
  /** The answered requests, in the order in which they were sent. Static files are left out. */
  exchanges(): readonly Exchange[];
  /** Why the last request without an answer got none. */
  failure(): string | undefined;
  close(): void;
}

/** The `Host` header stays, so that the links which the application makes lead back here. */
export async function openProxy(address: string, seen: (exchange: Exchange) => void): Promise<RecordingProxy> {
  const { hostname: host, port } = new URL(`http://${address}`);
  const slots: (Exchange | undefined)[] = [];
  let failure: string | undefined;
  const server = createServer((request, response) => {
    const { method = 'GET', url: path = '/' } = request;
    if (!path.startsWith('/'))
      return void response.writeHead(400).end('Use this address as the site, not as a proxy.\n');
    const headers = headersToForward(request);
    const slot = slots.push(undefined) - 1;
    const body = keepBody(request);
    const upstream = forward({ host, port, method, path, headers, agent: false }, (reply) => {
      const { statusCode: status = 502 } = reply;
      const text = keepBody(reply);
      reply.on('end', () => {
        const sent = { method, path, headers: flat(headers), body: body() };
        const exchange = { ...sent, status, responseHeaders: flat(reply.headers), response: text() };
        if (isStatic(exchange)) return;
        slots[slot] = exchange;
        seen(exchange);
      });
      reply.on('error', () => response.destroy()).pipe(response.writeHead(status, reply.rawHeaders));
    });
    upstream.on('error', ({ message }) => {
      failure = message;
      if (response.headersSent) response.destroy();
      else response.writeHead(502).end(`The application did not answer: ${message}\n`);
    });
    request.pipe(upstream);
    response.on('close', () => upstream.destroy());
  });
  // A page may need its WebSocket, although a flow cannot have one.
  const upgraded = new Set<Duplex>();
  server.on('upgrade', (request, socket, head) => {
    const upstream = connect(Number(port), host);
    upgraded.add(socket);
    upstream.write(Buffer.concat([Buffer.from(headOf(request)), head]));
    socket.on('error', () => socket.destroy()).on('close', () => upstream.destroy());
    upstream.on('error', () => socket.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    exchanges: () => slots.filter((exchange) => exchange !== undefined),
    failure: () => failure,
    close() {
      server.close().closeAllConnections();
      for (const socket of upgraded) socket.destroy();
    },
  };
}

/** A compressed or cached response would have no text to read. */
function headersToForward({ method, headers }: IncomingMessage): IncomingHttpHeaders {
  const isDropped = (name: string): boolean =>
    name === 'accept-encoding' || (method === 'GET' && name.startsWith('if-'));
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !isDropped(name)));
}

function headOf({ method, url, headers }: IncomingMessage): string {
  const lines = Object.entries(flat(headers)).map(([name, value]) => `${name}: ${value}\r\n`);
  return `${method} ${url} HTTP/1.1\r\n${lines.join('')}\r\n`;
}

function keepBody(message: IncomingMessage): () => string {
  const chunks: Buffer[] = [];
  let size = 0;
  message.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size <= maxKeptBytes) chunks.push(chunk);
  });
  return () => Buffer.concat(chunks).toString();
}

const flat = (headers: IncomingHttpHeaders): Headers =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, [value].flat().join(', ')]));
