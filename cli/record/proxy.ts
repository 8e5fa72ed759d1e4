/** Serves the application on a loopback address, and keeps the requests that pass. */
import { once } from 'node:events';
import { createServer, request as forward, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type Exchange, type Headers, isStatic } from './exchange.ts';

/** Of a body. All of it is passed on. */
const maxKeptBytes = 2e6;

export interface Proxy {
  readonly url: string;
  /** Returns the answered requests, in the order in which they were sent. */
  close(): readonly Exchange[];
}

/** The `Host` header stays, so that the links which the application makes lead back here. */
export async function openProxy(address: string, seen: (exchange: Exchange) => void): Promise<Proxy> {
  const { hostname: host, port } = new URL(`http://${address}`);
  const exchanges: (Exchange | undefined)[] = [];
  const server = createServer((request, response) => {
    const { method = 'GET', url: path = '/' } = request;
    // A compressed or cached response would have no text to read.
    const { 'accept-encoding': _, ...given } = request.headers;
    const headers = Object.fromEntries(
      Object.entries(given).filter(([name]) => method !== 'GET' || !name.startsWith('if-')),
    );
    const place = exchanges.push(undefined) - 1;
    const body = kept(request);
    const upstream = forward({ host, port, method, path, headers, agent: false }, (reply) => {
      const { statusCode: status = 502 } = reply;
      const text = kept(reply);
      reply.on('error', () => response.destroy()).pipe(response.writeHead(status, reply.rawHeaders));
      reply.on('end', () => {
        const exchange = {
          method,
          path,
          headers: flat(headers),
          body: body(),
          status,
          responseHeaders: flat(reply.headers),
          response: text(),
        };
        if (method === 'GET' && isStatic(exchange)) return;
        exchanges[place] = exchange;
        seen(exchange);
      });
    });
    request.pipe(upstream.on('error', () => response.destroy()));
    response.on('close', () => upstream.destroy());
  });
  // A page may need its WebSocket, although a flow cannot have one.
  server.on('upgrade', ({ method, url, headers }, socket, head) => {
    const lines = [
      `${method} ${url} HTTP/1.1`,
      ...Object.entries(flat(headers)).map((pair) => pair.join(': ')),
      '',
      '',
    ];
    const upstream = connect(Number(port), host).on('error', () => socket.destroy());
    upstream.write(Buffer.concat([Buffer.from(lines.join('\r\n')), head]));
    socket
      .on('error', () => upstream.destroy())
      .pipe(upstream)
      .pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close().closeAllConnections();
      return exchanges.filter((exchange) => exchange !== undefined);
    },
  };
}

function kept(message: IncomingMessage): () => string {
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
