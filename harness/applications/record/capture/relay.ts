/** Passes one request on to the stack, and holds its response back until it has been recorded. */
import { request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { decompressed, maxKeptBytes } from './compression.ts';
import { bodyOf, type Exchange, type Headers, isWrite, typeOf, withoutHeaders } from './exchange.ts';

/** A request that takes longer may be a long poll or a stream, which waits for other requests. */
const slowMs = 2000;
/** The application decides what is too large. */
export const maxHeaderSize = 1e6;

export const headersOf = ({ headers }: IncomingMessage): Headers =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, [value].flat().join(', ')]));

export interface Relay {
  /** The request, still without a response. */
  readonly sent: Exchange;
  /** Rejects if there is no complete response. */
  send(upstream: Socket, turnedSlow: () => void): Promise<Exchange>;
  /** Gives the client the rest of the response. */
  finish(): void;
}

export function relayOf(request: IncomingMessage, body: Buffer, response: ServerResponse): Relay {
  const { method = 'GET', url: path = '/' } = request;
  // A cached response would have no text to read.
  const dropped = method === 'GET' ? /^(accept-encoding$|if-)/ : /^(accept-encoding|expect)$/;
  const headers = withoutHeaders(headersOf(request), dropped);
  const plain = decompressed(body, headers);
  const sent = {
    method,
    path,
    headers: plain.headers,
    ...bodyOf(plain.bytes),
    status: 0,
    responseHeaders: {},
    response: '',
  };
  const chunks: Buffer[] = [];
  let reply: IncomingMessage | undefined;

  function release(omitted: RegExp): void {
    if (reply === undefined || response.headersSent) return;
    const kept = reply.rawHeaders.filter((_, index, all) => !omitted.test(all[index - (index % 2)] ?? ''));
    response.writeHead(reply.statusCode ?? 502, kept).flushHeaders();
    for (const chunk of chunks) response.write(chunk);
  }

  async function send(upstream: Socket, turnedSlow: () => void): Promise<Exchange> {
    const stream = (): void => {
      turnedSlow();
      // Without a length, the client sees the end only when `finish` is called.
      release(/^(connection|keep-alive|content-length)$/i);
      if (isWrite(sent)) return;
      if (request.socket.destroyed) upstream.destroy();
      else response.on('close', () => upstream.destroy());
    };
    const timer = setTimeout(stream, slowMs);
    try {
      reply = await new Promise<IncomingMessage>((resolve, reject) => {
        const options = { method, path, headers, maxHeaderSize, createConnection: () => upstream };
        forward(options, resolve).on('error', reject).end(body);
      });
      timer.refresh();
      if (typeOf(headersOf(reply)) === 'text/event-stream') stream();
      let size = 0;
      for await (const chunk of reply as AsyncIterable<Buffer>) {
        size += chunk.length;
        if (size <= maxKeptBytes) chunks.push(chunk);
        else if (!response.headersSent) stream();
        if (response.headersSent) response.write(chunk);
      }
      const answer = decompressed(Buffer.concat(chunks), headersOf(reply));
      return {
        ...sent,
        status: reply.statusCode ?? 0,
        responseHeaders: answer.headers,
        response: String(answer.bytes),
      };
    } finally {
      clearTimeout(timer);
      upstream.destroy();
    }
  }

  return {
    sent,
    send,
    finish() {
      release(/^(connection|keep-alive)$/i);
      response.end();
    },
  };
}
